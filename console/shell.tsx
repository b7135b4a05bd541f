// The frame around every view: navigation, the signed-in user, and the editing switch.

import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { messageOf } from '../lib/base/message-of.ts';
import type { Session } from '../server/console/api.ts';
import { Banner, Banners } from './banners.tsx';
import { showMoment } from './format.ts';
import { keepUnsavedFor, unsaved } from './keys/unsaved.ts';
import type { Notice } from './member-notices.ts';
import { Brand } from './parts/display.tsx';
import { Icon } from './parts/icon.tsx';
import { IsOutageShown } from './parts/loaded.tsx';
import { Unreachable } from './requests.ts';
import { useRoute } from './route.ts';
import { t } from './texts/language.ts';
import { signOutAllTabs } from './token.ts';
import { Access } from './views/access.tsx';
import { Compare } from './views/compare.tsx';
import { Keys } from './views/keys.tsx';
import { Leases } from './views/leases.tsx';
import { Members } from './views/members.tsx';
import { Metrics } from './views/metrics.tsx';
import { Search } from './views/search.tsx';
import { Top } from './views/top.tsx';
import { Watch } from './views/watch.tsx';

const VIEWS = [
  ['members', Members],
  ['keys', Keys],
  ['search', Search],
  ['compare', Compare],
  ['watch', Watch],
  ['leases', Leases],
  ['access', Access],
  ['top', Top],
  ['metrics', Metrics],
] as const;

interface Props {
  readonly session: Session;
  readonly error: unknown;
  readonly oldSinceMs: number | undefined;
  readonly children: ComponentChildren;
}

export function Shell({ session, error, oldSinceMs, children }: Props) {
  const { view, params } = useRoute();
  keepUnsavedFor(session.user);
  const [mayEdit, setMayEdit] = useState(unsaved.size > 0);
  const [current, View] = VIEWS.find(([name]) => name === view) ?? VIEWS[0];
  const title = `${t[current]} · ${session.member} · etcd-ts`;
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <div class="shell">
      <header class="sidebar">
        <Brand />
        <nav>
          {VIEWS.map(([name]) => (
            <a key={name} class="choice" href={`#${name}`} aria-current={name === current}>
              <Icon name={name} />
              {t[name]}
            </a>
          ))}
        </nav>
        {session.user !== '' && (
          <button type="button" onClick={signOut}>
            {t.signOut}
          </button>
        )}
        {children}
      </header>
      <main tabIndex={0}>
        <div class="bar">
          <h1 class="grow">{t[current]}</h1>
          <small>
            {session.user && `${session.user} @ `}
            {session.member} · {t.revision} {session.revision}
          </small>
          <span class={mayEdit ? 'badge bad' : 'badge info'}>
            {mayEdit ? t.readWrite : t.readOnly}
          </span>
          {session.write.length === 0 && <small>{t.mayOnlyRead}</small>}
          {(session.write.length > 0 || mayEdit || unsaved.size > 0) && (
            <label>
              <input type="checkbox" checked={mayEdit} onChange={() => setMayEdit(!mayEdit)} />{' '}
              {t.allowEditing}
            </label>
          )}
        </div>
        <IsOutageShown.Provider value={oldSinceMs !== undefined}>
          {oldSinceMs === undefined ? (
            <Banners session={session} />
          ) : (
            <Banner {...oldDataNotice(oldSinceMs, error)} />
          )}
          <View params={params} session={session} mayEdit={mayEdit} />
        </IsOutageShown.Provider>
      </main>
    </div>
  );
}

/** A member that refuses the page's requests, as at a user's rate limit, is not down. */
function oldDataNotice(sinceMs: number, error: unknown): Notice {
  const since = showMoment(sinceMs);
  return error === undefined || error instanceof Unreachable
    ? { tone: 'bad', title: t.noAnswerSince(since), cause: t.noAnswerCause, step: t.noAnswerStep }
    : { tone: 'warn', title: t.refusedSince(since), cause: messageOf(error), step: t.refusedStep };
}

/** Loads the page again, so that nothing the user saw stays in it. */
async function signOut(): Promise<void> {
  if (unsaved.size > 0 && !confirm(t.askSignOut)) return;
  unsaved.clear();
  document.body.hidden = true;
  if (!(await signOutAllTabs())) alert(t.tokenNotEnded);
  location.replace(location.pathname);
}
