// Types that the console's modules and tests share. The API's are generated from openapi.yaml by `npm run lint`.
import type { ComponentChildren } from 'preact';
import type { components, paths } from '../../../target/openapi.js';

type Json<T> = T extends { content: { 'application/json': infer Body } } ? Body : undefined;
type OrEmpty<T> = [NonNullable<T>] extends [never] ? unknown : NonNullable<T>;

declare global {
  type View = ComponentChildren;
  type Tone = 'neutral' | 'info' | 'good' | 'warn' | 'bad';
  type Api = components['schemas'];
  type ApiMethod = 'get' | 'put' | 'post' | 'patch' | 'delete';
  type ApiPath<M extends ApiMethod> = { [P in keyof paths]: paths[P][M] extends object ? P : never }[keyof paths];

  /** Path and query parameters in one object. */
  type ApiParams<M extends ApiMethod, P extends keyof paths> = paths[P][M] extends {
    parameters: { path?: infer Path; query?: infer Query };
  }
    ? OrEmpty<Path> & { [K in keyof OrEmpty<Query>]?: OrEmpty<Query>[K] | string }
    : never;
  type ApiBody<M extends ApiMethod, P extends keyof paths> = paths[P][M] extends { requestBody?: infer Body }
    ? Json<Body>
    : undefined;
  type ApiResult<M extends ApiMethod, P extends keyof paths> = paths[P][M] extends { responses: infer R }
    ? Json<R[keyof R & number]>
    : never;
  type ApiCall = <M extends ApiMethod, P extends ApiPath<M>>(
    method: M,
    path: P,
    params: ApiParams<M, P>,
    body?: ApiBody<M, P>,
    signal?: AbortSignal,
  ) => Promise<ApiResult<M, P>>;
}
