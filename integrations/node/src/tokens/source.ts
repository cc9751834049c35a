import { GqError } from '../errors.js';

/** Returns a current token. If it throws, it is called again after a pause. */
export type TokenSource = () => string | Promise<string>;

/** @internal The reason is a clause without secrets. */
export function noToken(reason: string, cause?: unknown): GqError {
  return new GqError('TOKEN_FAILED', `Cannot obtain a token: ${reason.replace(/\.$/, '')}.`, {
    retriable: true,
    cause,
  });
}

/** @internal Returns the token without surrounding white space, or undefined if no header can carry it. */
export function cleanToken(value: unknown): string | undefined {
  return typeof value === 'string' && /^[!-~]+$/.test(value.trim()) ? value.trim() : undefined;
}
