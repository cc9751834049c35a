/** The console, pino and winston all fit. */
export interface Logger {
  info(message: string): void;
  warn(message: string): void;
}

/** @internal A logger that throws, for example because it expects a request's context, must not cost a job its outcome. */
export function guarded(logger: Logger | undefined): Logger {
  const print = (message: string) => console.error('gq: %s', message);
  const level = (name: keyof Logger) => (message: string) => {
    (async () => logger?.[name](message))().catch(() => print(message));
  };
  return logger ? { info: level('info'), warn: level('warn') } : { info: print, warn: print };
}
