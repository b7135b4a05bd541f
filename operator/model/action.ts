// Owns what a plan may ask for. Each action carries the text of its event, so that no act goes
// without one. Deletes and patches name the UID they mean: an object of the same name that is newer
// than what was seen is left alone.

import type { EtcdBackup } from '../api/etcd-backup.ts';
import type { EtcdMember, EtcdMemberStatus } from '../api/etcd-member.ts';
import type {
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  Service,
} from '../api/kube-objects.ts';
import type { ObjectMeta, StringMap } from '../api/meta.ts';
import type { EventReason } from '../api/reasons.ts';
import type { AuthCall } from './auth.ts';
import type { AgentPod } from './backups.ts';
import type { CertificateRequest } from './cert-manager.ts';
import type { MaintenanceWork } from './maintenance.ts';
import type { Alarm } from './observed.ts';
import type { CertificateCopy, CertificateTemplate } from './secrets.ts';

export interface EventText {
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  readonly message: string;
}

/** The very object that was seen. */
export interface Named {
  readonly name: string;
  readonly uid: string;
}

/** An action without its Event. */
type Act =
  | { readonly kind: 'addFinalizer' | 'removeFinalizer' }
  /** Takes an annotation off the EtcdCluster: what it asked for is answered by the event. */
  | { readonly kind: 'answerRequest'; readonly annotation: string }
  | { readonly kind: 'createMember'; readonly member: EtcdMember }
  | ({
      readonly kind: 'patchMember';
      readonly resourceVersion: string;
      /** The whole status: a field that is not in it is to go. */
      readonly status: EtcdMemberStatus;
      /**
       * Changes nothing: it fails when what was seen is old. Its event is that of the start it
       * guards.
       */
      readonly isFence?: true;
    } & Named)
  /** Deletes the object and lets its finalizer go. */
  | ({ readonly kind: 'releaseMember' } & Named)
  | { readonly kind: 'createClaim'; readonly claim: PersistentVolumeClaim }
  | ({ readonly kind: 'growClaim'; readonly size: string } & Named)
  | ({
      readonly kind: 'labelClaim';
      /** null removes a label. */
      readonly labels: Readonly<Record<string, string | null>>;
      readonly annotations?: StringMap;
    } & Named)
  | ({ readonly kind: 'deleteClaim' } & Named)
  | { readonly kind: 'createPod'; readonly pod: Pod }
  /** Asks the API server whether it would take the Pod, under another name; creates nothing. */
  | { readonly kind: 'checkPod'; readonly pod: Pod }
  | ({
      readonly kind: 'patchPod';
      readonly labels: StringMap;
      readonly annotations: StringMap;
    } & Named)
  | ({ readonly kind: 'deletePod' } & Named)
  /** The Pod that fetches a backup for a restore in place; it is no member. */
  | { readonly kind: 'createAgent'; readonly pod: AgentPod }
  | ({ readonly kind: 'deleteAgent' } & Named)
  | { readonly kind: 'applyService'; readonly service: Service }
  | ({ readonly kind: 'deleteService' } & Named)
  | { readonly kind: 'applyBudget'; readonly budget: PodDisruptionBudget }
  | ({ readonly kind: 'deleteBudget' } & Named)
  /** Writes a Secret with another key and certificate, over the one that was seen. */
  | {
      readonly kind: 'issueCertificate';
      readonly template: CertificateTemplate | CertificateCopy;
      readonly uid?: string;
      /** The certificate there is stays: only the authorities it trusts change. */
      readonly isTrustOnly?: true;
      /**
       * What becomes of other authorities that were trusted before: they go, or those that went
       * last come back. Without it they stay.
       */
      readonly others?: 'dropped' | 'restored';
    }
  /** Makes the cluster the owner of an object that has none, and has its labels. */
  | {
      readonly kind: 'adoptObject';
      readonly objectKind: 'Pod' | 'Secret' | 'Certificate';
      readonly name: string;
    }
  /** Makes a Secret with a user and a new password. */
  | { readonly kind: 'createLogin'; readonly user: string; readonly metadata: ObjectMeta }
  | { readonly kind: 'applyCertificate'; readonly certificate: CertificateRequest }
  | { readonly kind: 'createBackup'; readonly backup: EtcdBackup }
  | { readonly kind: 'memberAdd'; readonly peerUrl: string }
  | { readonly kind: 'memberPromote' | 'memberRemove'; readonly memberId: string }
  /** Tells all where a member is called from now on. */
  | { readonly kind: 'memberUpdate'; readonly memberId: string; readonly peerUrl: string }
  /** Asked of the leader. */
  | { readonly kind: 'moveLeader'; readonly leaderId: string; readonly targetId: string }
  | { readonly kind: 'disarmAlarm'; readonly alarm: Alarm }
  | { readonly kind: 'changeAuth'; readonly change: AuthCall }
  | { readonly kind: 'maintain'; readonly work: MaintenanceWork }
  | { readonly kind: 'recordEvent' };

/** Acts on members; the others are on Kubernetes' objects. */
export type MemberAct = Extract<
  Act,
  {
    readonly kind:
      | 'memberAdd'
      | 'memberPromote'
      | 'memberRemove'
      | 'memberUpdate'
      | 'moveLeader'
      | 'disarmAlarm'
      | 'changeAuth'
      | 'maintain';
  }
>;
export type KubeAct = Exclude<Act, MemberAct>;

export type Action = Act & {
  readonly event: EventText;
  /** Told when the API server refuses the act; the reason it gives is put behind the message. */
  readonly refusal?: EventText;
  /**
   * Acts of one chain stand or fall together: the first that fails ends its chain and nothing else.
   * One without a chain ends the round: what comes after it was decided on what it writes.
   */
  readonly chain?: string;
  /** Nothing is missing until it is done: the cluster is as it should be. */
  readonly isRoutine?: true;
};
export type MemberAction = Extract<Action, MemberAct>;
export type KubeAction = Exclude<Action, MemberAct>;
export type ActionKind = Action['kind'];

export function inChain(chain: string, actions: readonly Action[]): readonly Action[] {
  return actions.map((action) => ({ ...action, chain }));
}

export function normal(reason: EventReason, message: string): EventText {
  return { type: 'Normal', reason, message };
}

export function warning(reason: EventReason, message: string): EventText {
  return { type: 'Warning', reason, message };
}
