// The entry point: shows the sign-in form if the member requires it, and the console otherwise.

import { render } from 'preact';
import { guardUnsaved, unsaved } from './keys/unsaved.ts';
import { POLL_MS } from './limits.ts';
import { Loaded } from './parts/loaded.tsx';
import { applyPreferences, Preferences } from './preferences.tsx';
import { SignInRequired } from './requests.ts';
import { Shell } from './shell.tsx';
import { SignIn } from './sign-in.tsx';
import { onSignOutElsewhere } from './token.ts';
import { useApi } from './use-query.ts';

function App() {
  const query = useApi('session', {}, POLL_MS);
  const { data, error, oldSinceMs, reload } = query;
  const preferences = <Preferences onChange={draw} />;
  if (error instanceof SignInRequired) return <SignIn onDone={reload}>{preferences}</SignIn>;
  if (data === undefined) return <Loaded query={query} />;
  return (
    <Shell session={data} error={error} oldSinceMs={oldSinceMs}>
      {preferences}
    </Shell>
  );
}

function draw(): void {
  applyPreferences();
  render(<App />, document.body);
}

/** Ends the requests and watches of all views. A reload would also drop unsaved text. */
function followSignOut(): void {
  render(null, document.body);
  if (unsaved.size > 0) draw();
  else location.replace(location.pathname);
}

guardUnsaved();
onSignOutElsewhere(followSignOut);
draw();
