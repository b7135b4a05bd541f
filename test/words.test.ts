// Goal: what users read is in the words of etcd and Kubernetes, as docs/style.md has it. Method:
// all pages, charts, samples and texts of programs are searched for the phrases that we used to
// write. A failure names the line and what to write instead.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = resolve(import.meta.dirname, '..');

/** Phrase to what says the same in plain words. */
const AVOIDED: readonly (readonly [phrase: RegExp, better: string])[] = [
  [/\bnought\b/i, 'zero'],
  [/\b(?:cannot|can|could|may|to) be had\b/i, 'available, pulled, provisioned'],
  [/\bhas still to go\b/i, 'remaining'],
  [/\bof so many (?:seconds|bytes|entries)\b/i, 'with the given number of'],
  [/\bunless given:/i, 'default:'],
  [/\bquorum (?:bears|can bear)\b/i, 'quorum tolerates'],
  [/\bfor the sake of\b/i, 'for'],
  [/\b(?:is|are|was|were) given up\b/i, 'is replaced, is canceled'],
  [/\bgives? (?:it|them|space|the unused space) back\b/i, 'frees'],
  [/\blets? (?:it|them|the \w+) go\b/i, 'releases, removes its finalizer'],
  [/\bsomebody who may\b/i, 'someone with permission'],
  [/\bmade anew\b/i, 'recreated'],
  [/\b(?:is|are) made again\b/i, 'is recreated'],
  [/\blooks? after\b/i, 'manages'],
  [/\bwhat it is at\b/i, 'its current step'],
  [/\basked for the vote\b/i, 'requested promotion'],
  [/\blets in (?:only|everybody)\b/i, 'requires, accepts'],
  [/\b(?:new|old|same|another) authority\b/i, 'CA'],
  [/\b(?:its|their|give|get) rights\b|\brights are\b/i, 'permissions'],
  [/\bputs? (?:it )?right\b/i, 'reverts, restores'],
  [/\b(?:goes to sleep|(?:that|it) sleeps)\b/i, 'scaled to zero, hibernated'],
  [/\bunless you say otherwise\b/i, 'default:'],
  [/\b(?:fail(?:s|ed)|gone|lost) for good\b/i, 'permanently'],
  [/\b(?:when|if) this lasts\b/i, 'if this persists'],
  [/\. Tried again\b/, 'The operator retries'],
  [/\bstart(?:s|ing) again from (?:a|the) backup\b/i, 'is restored from'],
  [/\b(?:costs?|taking) the quorum\b/i, 'causes quorum loss'],
  [/\bin the (?:old|new) way\b/i, 'with the old or new URL scheme'],
  [/\bexclude each other\b/i, 'are mutually exclusive'],
  [/\bother data than\b/i, 'diverged from'],
  [/\btowards (?:clients|the members)\b/i, 'for client connections, to members'],
  [/\bas (?:spec|retention) says\b/i, 'matches spec, according to'],
  [/\bgo(?:es)? with (?:its|their|the) (?:Pods?|owner)\b/i, 'is deleted with'],
  [/\bis in trouble\b/i, 'has a problem'],
  [/\b(?:is told in|tells of)\b/i, 'reports'],
  [/\bthousand million\b/i, 'billion'],
  [/\ball there is\b/i, 'everything'],
  [/\bfor everybody but\b/i, 'for everyone except'],
];

/** Pages that quote the phrases, or are a record of the past. */
const LEFT_OUT: ReadonlySet<string> = new Set(['docs/style.md', 'CHANGELOG.md']);

/** Folders and files with texts for users. */
const READ = ['README.md', 'docs', 'charts', 'manifests', 'kind-config.yaml'];

/** Folders whose texts in quotes are printed, logged or sent. */
const PRINTED = ['lib', 'ctl', 'operator', 'server', 'client'];

function filesIn(path: string): readonly string[] {
  if (!statSync(join(ROOT, path)).isDirectory()) return [path];
  return readdirSync(join(ROOT, path)).flatMap((name) => filesIn(`${path}/${name}`));
}

function faultsOf(path: string, text: string): readonly string[] {
  return text
    .split('\n')
    .flatMap((line, index) =>
      AVOIDED.filter(([phrase]) => phrase.test(line)).map(
        ([phrase, better]) => `${path}:${index + 1} ${phrase.exec(line)?.[0]} -> ${better}`,
      ),
    );
}

it('words are plain in pages, charts and samples', () => {
  const files = READ.flatMap(filesIn).filter((path) => !LEFT_OUT.has(path));
  const faults = files.flatMap((path) => faultsOf(path, readFileSync(join(ROOT, path), 'utf8')));
  expect(faults).toEqual([]);
});

it('words are plain in what programs print', () => {
  const files = PRINTED.flatMap(filesIn).filter((path) => path.endsWith('.ts'));
  const faults = files.flatMap((path) => {
    const text = readFileSync(join(ROOT, path), 'utf8');
    // Comments are for us; lines stay where they are.
    const quoted = text.replace(/^\s*(?:\/\/|\*|\/\*).*$/gm, '');
    return faultsOf(path, quoted);
  });
  expect(faults).toEqual([]);
});
