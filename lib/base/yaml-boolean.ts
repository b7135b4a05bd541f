// Reads the booleans of YAML 1.1, as etcd does. Our YAML parser leaves them as text, because only
// the reader of a field knows whether "on" is a boolean or a name.

/** Undefined for anything else. */
export function maybeYamlBoolean(value: unknown): boolean | undefined {
  if (typeof value === 'boolean') return value;
  if (typeof value !== 'string') return undefined;
  if (/^(?:true|yes|on|y)$/i.test(value)) return true;
  return /^(?:false|no|off|n)$/i.test(value) ? false : undefined;
}
