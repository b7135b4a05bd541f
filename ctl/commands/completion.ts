// Implements `completion`. The scripts call the program for candidates; see
// lib/command-line/completions.ts.

import { basename } from 'node:path';
import type { Command } from '../../lib/command-line/command.ts';
import { FILES_TOO } from '../../lib/command-line/completions.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import { boolFlag } from '../flag-specs.ts';

const BASH = `# bash completion for etcdctl
# Source it, or put it into /etc/bash_completion.d or ~/.local/share/bash-completion/completions.
_etcdctl() {
  local answer directive line
  local current=\${COMP_WORDS[COMP_CWORD]}
  COMPREPLY=()
  answer=$("\${COMP_WORDS[0]}" __complete "\${COMP_WORDS[@]:1:COMP_CWORD-1}" "$current" 2>/dev/null) || return
  directive=\${answer##*:}
  while IFS= read -r line; do
    line=\${line%%$'\\t'*}
    [[ $line == "$current"* && $line != :* ]] && COMPREPLY+=("$line")
  done <<< "\${answer%:*}"
  if [[ \${#COMPREPLY[@]} -eq 0 && $directive == ${FILES_TOO} ]]; then
    COMPREPLY=($(compgen -f -- "$current"))
  fi
}
complete -F _etcdctl etcdctl
`;

const ZSH = `#compdef etcdctl
# zsh completion for etcdctl
# Put it into a directory of $fpath as _etcdctl, or source it after compinit.
_etcdctl() {
  local answer directive line
  local -a found
  answer=$("\${words[1]}" __complete "\${(@)words[2,CURRENT]}" 2>/dev/null) || return
  directive=\${answer##*:}
  for line in "\${(@f)\${answer%:*}}"; do
    [[ -n $line ]] && found+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
  done
  _describe 'etcdctl' found && return
  [[ $directive == ${FILES_TOO} ]] && _files
}
if [[ $funcstack[1] == _etcdctl ]]; then _etcdctl "$@"; else compdef _etcdctl etcdctl; fi
`;

const FISH = `# fish completion for etcdctl
# Put it into ~/.config/fish/completions/etcdctl.fish, or source it.
function __etcdctl_complete
  set -l words (commandline -opc)
  set -l answer ($words[1] __complete $words[2..-1] (commandline -ct) 2>/dev/null)
  set -l directive $answer[-1]
  set -e answer[-1]
  string join \\n -- $answer
  if test -z "$answer" -a "$directive" = ':${FILES_TOO}'
    __fish_complete_path (commandline -ct)
  end
end
complete -c etcdctl -f -a '(__etcdctl_complete)'
`;

export function completionCommand(program: string): Command {
  const scripts = Object.entries({ bash: BASH, zsh: ZSH, fish: FISH });
  return {
    use: 'completion [bash|zsh|fish]',
    short: 'Generates shell completion scripts',
    long: `Prints a script for the given shell. For the current session: source <(${program} completion bash)`,
    sharedFlags: [boolFlag('no-descriptions', 'accepted for compatibility; no effect')],
    commands: scripts.map(([shell, text]) => script(shell, text, program)),
  };
}

function script(shell: string, text: string, program: string): Command {
  return {
    use: shell,
    short: `Generates the completion script for ${shell}`,
    run: ({ args }) => {
      if (args.length > 0) return Promise.reject(badArgs(`completion ${shell} takes no arguments`));
      // The npm package installs etcdctl as etcdctl-ts.
      const called = basename(process.argv[1] ?? '');
      writeOut(text.replaceAll('etcdctl', called === `${program}-ts` ? called : program));
      return Promise.resolve();
    },
  };
}
