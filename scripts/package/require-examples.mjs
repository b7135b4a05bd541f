// A TypeDoc plugin: exported functions, classes and their methods need an example.

/** The etcd3 facade follows that package's documentation, and the operator's API is data. */
const MODULES = ['client', 'server/testing', 'server/embed'];

/** Values of TypeDoc's ReflectionKind, which is installed where this file cannot import it. */
const CLASS = 128;
const METHOD = 2048;

export function load(app) {
  app.on('validateProject', (project) => {
    for (const name of MODULES) {
      const { children } = project.getChildByName([name]);
      for (const symbol of children.flatMap(callablesOf).filter(lacksExample)) {
        app.logger.error(`${symbol.getFriendlyFullName()} has no @example`);
      }
    }
  });
}

function callablesOf(symbol) {
  if (symbol.signatures !== undefined) return [symbol];
  return symbol.kindOf(CLASS)
    ? [symbol, ...symbol.getChildrenByKind(METHOD).filter(isCalledByName)]
    : [];
}

/** `[asyncDispose]` and its like are called by the language. */
function isCalledByName({ name }) {
  return !name.startsWith('[');
}

function lacksExample(symbol) {
  return ![symbol, ...(symbol.signatures ?? [])].some(({ comment }) => comment?.getTag('@example'));
}
