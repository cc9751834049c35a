/** For a token that does not state its expiry. */
const ASSUMED_MS = 60_000;

/**
 * Estimates how long a token remains valid, although this machine's clock may differ from the provider's.
 *
 * @param fresh whether the source has just replaced its previous token with this one
 */
export function remainingMs(token: string, nowMs: number, fresh: boolean): number {
  const { exp, iat } = claimsOf(token);
  if (typeof exp !== 'number') return ASSUMED_MS;
  const left = exp * 1_000 - nowMs;
  const entire = typeof iat === 'number' ? (exp - iat) * 1_000 : left;
  // A new token that has already expired shows that this clock is ahead.
  return Math.max(0, left > entire || (fresh && left <= 0) ? entire : left);
}

function claimsOf(token: string): { exp?: unknown; iat?: unknown } {
  try {
    return JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) ?? {};
  } catch {
    return {};
  }
}
