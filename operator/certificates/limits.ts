// The bounds of certificates, each with its reason.

/** Keeps a new certificate valid on nodes whose clocks are behind. */
export const BACKDATED_MS = 300_000;

/** RFC 5280 allows 20. Serial numbers are random, so that they are unique within a CA. */
export const SERIAL_BYTES = 16;

/** CA bundles have a few certificates. A larger one is damaged or malicious. */
export const BUNDLE_CERTIFICATES_MAX = 100;
