import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { noToken, type TokenSource } from './source.js';

export const READ_INTERVAL_MS = 5_000;
const BYTES_MAX = 64 << 10;

/** Reads a file that is rewritten. An error does not repeat its name, which may be the token itself, given by mistake. */
export function tokenFileSource(file: string): TokenSource {
  const absolute = resolve(file); // the application may call chdir
  return async () => {
    const bytes = await buffer(createReadStream(absolute, { end: BYTES_MAX })).catch((error) => {
      throw noToken(`the file in tokenFile or GQ_TOKEN_FILE cannot be read (${error.code})`);
    });
    if (bytes.length > BYTES_MAX) throw noToken('the file in tokenFile or GQ_TOKEN_FILE is longer than any token');
    // Windows PowerShell redirects output as UTF-16.
    return new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8').decode(bytes);
  };
}
