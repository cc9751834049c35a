/** Replaces the package's conversion between values and JSON text. superjson and lossless-json both fit. */
export interface Encoder {
  stringify(value: unknown): string | undefined;
  parse(text: string): unknown;
}
