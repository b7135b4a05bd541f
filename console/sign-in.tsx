// The sign-in form.

import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { SignInState } from '../server/console/api.ts';
import { Banner } from './banners.tsx';
import { POLL_MS } from './limits.ts';
import { Brand, Problem } from './parts/display.tsx';
import { Field } from './parts/fields.tsx';
import { postJson, signIn } from './requests.ts';
import { t } from './texts/language.ts';
import { forgetToken } from './token.ts';
import { useQuery, useSubmit } from './use-query.ts';

export function SignIn({ onDone, children }: { onDone: () => void; children: ComponentChildren }) {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const { onSubmit, isBusy, error } = useSubmit(() => signIn(name, password).then(onDone));
  const { data } = useQuery(
    null,
    (signal) => postJson<SignInState>('api/sign-in', {}, { signal }),
    POLL_MS,
  );
  const isLeaderless = data?.hasLeader === false;
  // The member logs a warning for each request with an expired token.
  useLayoutEffect(forgetToken, []);
  return (
    <main class="sign-in">
      <Brand />
      {isLeaderless && (
        <Banner tone="bad" title={t.noSignIn} cause={t.noSignInCause} step={t.noSignInStep} />
      )}
      <form class="card" onSubmit={onSubmit}>
        <h1>{t.signIn}</h1>
        <Field label={t.user}>
          <input
            required
            autocomplete="username"
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </Field>
        <Field label={t.password}>
          <input
            type="password"
            autocomplete="current-password"
            onInput={(event) => setPassword(event.currentTarget.value)}
          />
        </Field>
        <Problem error={error} />
        <button type="submit" disabled={isBusy || isLeaderless}>
          {t.signIn}
        </button>
      </form>
      {children}
    </main>
  );
}
