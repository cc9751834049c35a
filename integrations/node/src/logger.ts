/** The console, pino and winston all fit. */
export interface Logger {
  info(message: string): void;
  warn(message: string): void;
}
