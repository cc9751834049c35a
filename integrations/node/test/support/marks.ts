// Replacements for `test` that check.sh --short omits. Its output names each such test with the reason.
import { type TestContext, test } from 'node:test';

const omittedBecause = (reason: string) => (name: string, body: (t: TestContext) => Promise<void>) =>
  test(name, { skip: process.env.SHORT === 'true' && `omitted (${reason})` }, body);

/** Takes several seconds. */
export const slow = omittedBecause('slow');

/** Can fail if the machine stalls. */
export const timing = omittedBecause('timing');
