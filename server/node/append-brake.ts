// Keeps a follower from taking entries much faster than it applies them, as after a snapshot, when
// the leader has gigabytes for it. Withholding the acknowledgement stops the leader at its limit of
// entries in flight, and is to Raft like a slow network. Only entries that are committed or wait
// for a snapshot's installation count, so the backlog shrinks without any message.

import { type Message, MessageType } from '../raft/types.ts';

export class AppendBrake {
  readonly #isOn: () => boolean;
  /** A later response supersedes it. */
  #held: Message | undefined = undefined;

  constructor(isOn: () => boolean) {
    this.#isOn = isOn;
  }

  /** The messages that may be sent now. */
  pass(messages: readonly Message[]): readonly Message[] {
    if (this.#held === undefined && !this.#isOn()) return messages;
    return messages.filter((message) => {
      if (message.type !== MessageType.appResp) return true;
      this.#held = message.reject ? undefined : message;
      return message.reject;
    });
  }

  /** To be called after each turn. Returns the acknowledgement that is to be sent, if any. */
  release(): Message | undefined {
    const held = this.#held;
    if (held === undefined || this.#isOn()) return undefined;
    this.#held = undefined;
    return held;
  }
}
