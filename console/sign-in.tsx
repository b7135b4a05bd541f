// Owns the form for an etcd user's name and password.
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Brand, Problem } from './parts/display.tsx';
import { Field } from './parts/fields.tsx';
import { forgetToken, signIn } from './requests.ts';
import { t } from './texts/language.ts';
import { useSubmit } from './use-query.ts';

export function SignIn({ onDone, children }: { onDone: () => void; children: ComponentChildren }) {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const { onSubmit, isBusy, error } = useSubmit(() => signIn(name, password).then(onDone));
  // The member logs a warning for each request with an expired token.
  useLayoutEffect(forgetToken, []);
  return (
    <main class="sign-in">
      <Brand />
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
        <button type="submit" disabled={isBusy}>
          {t.signIn}
        </button>
      </form>
      {children}
    </main>
  );
}
