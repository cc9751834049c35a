import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  click,
  context,
  essential,
  fill,
  follow,
  open,
  page,
  row,
  scenario,
  see,
  seeColumn,
  shownCommand,
  submit,
  TIME_ZONE,
} from './support/browser.js';
import { api, shell } from './support/cluster.js';
import { EXACT_JSON, LARGE_TEXT, ORDERS_START_MS, produce, range } from './support/seed.js';

const topic = 'partner.imports';

async function newest() {
  const [record] = (await api('get', '/topics/{topic}/records', { topic, limit: 1 })).items;
  assert.ok(record);
  return record;
}

/** @param {Api['Record']} record */
const content = ({ key, value, headers }) => ({ key, value, headers });

scenario('a copied link opens the record in a new window, with exact numbers', async () => {
  await open(`topics/${topic}?from=oldest`);
  await row(EXACT_JSON).getByRole('link').click();
  await click('Copy link');
  const link = await page.evaluate(() => navigator.clipboard.readText());
  const other = await context.newPage();
  await other.goto(link);
  assert.equal(
    await other.locator('pre').innerText(),
    '{\n  "id": 9007199254740993,\n  "price": 1.10,\n  "huge": 1e400\n}',
  );
  await other.close();
});

essential('messages are found by text, offset and time, and paged', async () => {
  await open('topics/orders');
  await fill({ 'Search messages': 'a-48001' }, page);
  await seeColumn('Messages', 'Key', ['customer-107']);

  await open('topics/orders');
  await fill({ Partition: '1', Start: 'From offset', Offset: '20' }, page);
  await seeColumn('Messages', 'Offset', range(70).slice(20));
  await follow('Next page');
  await seeColumn('Messages', 'Offset', range(120).slice(70));

  const time = new Date(ORDERS_START_MS + 601 * 10_000).toLocaleString('sv-SE', { timeZone: TIME_ZONE });
  await fill({ Partition: 'All partitions', Start: 'From time', Time: time.replace(' ', 'T') }, page);
  await see('A-48601', page.getByRole('row').nth(1));
});

essential('the live tail shows each matching record once, also after the tab was hidden', async () => {
  /** @param {boolean} value */
  const setHidden = (value) =>
    page.evaluate((value) => {
      Object.defineProperty(document, 'hidden', { value, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }, value);
  await open(`topics/${topic}?key=live`);
  await click('Live tail');
  await click('Send message');
  await submit(`Send to ${topic}`, { Key: 'live', Value: 'one' });
  await seeColumn('Messages', 'Value', ['one']);
  await produce(topic, { key: 'other', value: 'filtered' });
  await produce(topic, { key: 'live', value: 'two' });
  await seeColumn('Messages', 'Value', ['two', 'one']);
  await setHidden(true);
  await produce(topic, { key: 'live', value: 'three' });
  await setHidden(false);
  await seeColumn('Messages', 'Value', ['three', 'two', 'one']);
});

scenario('a binary record is resent byte for byte, by the console and by the command that it shows', async () => {
  const original = await api('get', '/topics/{topic}/partitions/{partition}/records/{offset}', {
    topic,
    partition: 0,
    offset: 2,
  });
  await open(`topics/${topic}/records/0/2`);
  await see('89 50 4e 47');
  await click('Edit and resend');
  await shell(await shownCommand());
  assert.deepEqual(content(await newest()), content(original));
  await submit(`Send to ${topic}`, { 'Key (Base64)': '/wE=' });
  assert.deepEqual(content(await newest()), { ...content(original), key: { ...original.key, data: '/wE=' } });
});

scenario('a large value is shown in full on request', async () => {
  await open(`topics/${topic}/records/0/3`);
  assert.equal(await page.locator('pre').textContent(), LARGE_TEXT.slice(0, 4096));
  await click('Show all 469 KB');
  assert.equal(await page.locator('pre').textContent(), LARGE_TEXT);
  const [download] = await Promise.all([page.waitForEvent('download'), click('Download')]);
  assert.equal(readFileSync(await download.path(), 'utf8'), LARGE_TEXT);
});

scenario('binary values are shown as hex, escaped text or Base64', async () => {
  await open(`topics/${topic}/records/0/2`);
  await fill({ 'Value format': 'Escaped' }, page);
  const text = String.raw`\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x00@`;
  await see(text);
  await click('Copy');
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), text);
  await follow(topic);
  await see(`escaped ${text}`);
  await fill({ 'Binary format': 'Base64' }, page);
  await see('base64 iVBORw0KGgoAAAANSUhEUgAAAEA=');
  await fill({ 'Binary format': 'Hex' }, page);

  await produce(topic, { key: 'avro', value: '\0\x06Zoë\\x00' });
  await open(`topics/${topic}?key=avro`);
  await seeColumn('Messages', 'Value', [String.raw`escaped \x00\x06Zoë\\x00`]);
  await row('avro').getByRole('link').click();
  await fill({ 'Value format': 'Base64' }, page);
  await see(Buffer.from('\0\x06Zoë\\x00').toString('base64'));
});

scenario('a schema id is shown for a key and a value, and JSON after it is indented', async () => {
  // The id 200 makes the value invalid as UTF-8.
  const value = Buffer.concat([Buffer.from('00000000c8', 'hex'), Buffer.from('{"id":9007199254740993}')]);
  const key = '\0\0\0\0\x07\x0cframed';
  await produce(topic, { key, value_base64: value.toString('base64') });
  await open(`topics/${topic}?key=${encodeURIComponent(key)}`);
  await seeColumn('Messages', 'Key', [String.raw`possibly schema id 7 escaped \x00\x00\x00\x00\x07\x0cframed`]);
  await seeColumn('Messages', 'Value', ['schema id 200 {"id":9007199254740993}']);
  await row('framed').getByRole('link').click();
  await see('Timestamp (ms)');
  await see('possibly schema id 7');
  await see('schema id 200');
  assert.equal(await page.locator('pre').innerText(), '{\n  "id": 9007199254740993\n}');
  await click('Copy');
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), '{"id":9007199254740993}');
  const [download] = await Promise.all([page.waitForEvent('download'), click('Download')]);
  assert.deepEqual(readFileSync(await download.path()), value);
  await fill({ 'Value format': 'Hex' }, page);
  await see('00 00 00 00 c8 7b');
});
