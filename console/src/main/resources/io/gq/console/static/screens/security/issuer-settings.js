import { cli } from '../../lib/cli.js';
import { exactDuration, parseDuration } from '../../lib/format.js';

/** @typedef {'url' | 'audiences' | 'user' | 'roles' | 'required' | 'source' | 'keysUrl' | 'keys' | 'lifetime' | 'skew'} Name */
/** @typedef {Record<Name, string>} Values the text of an issuer's form */

/** @type {Values} */
export const DEFAULTS = {
  url: '',
  audiences: '',
  user: '/sub',
  roles: '',
  required: '',
  source: 'discovery',
  keysUrl: '',
  keys: '',
  lifetime: '1d',
  skew: '1m',
};

/** @param {string} text */
const lines = (text) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

/** A claim is a name or a JSON pointer, as on the command line. @param {string} text */
function pointer(text) {
  const claim = text.trim();
  return !claim || claim.startsWith('/') ? claim : `/${claim.replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

/** @param {string} text */
function requiredClaims(text) {
  /** @type {Record<string, string>} */
  const claims = {};
  for (const line of lines(text)) {
    const [, claim = '', value = ''] = /^([^=]+)=(.*)$/.exec(line) ?? [];
    if (!claim || pointer(claim) in claims)
      throw new Error(`Invalid required claim: ${line} (expected: CLAIM=VALUE, once for each claim)`);
    claims[pointer(claim)] = value.trim();
  }
  return claims;
}

/** @param {Api['Issuer']} issuer @returns {Values} */
export const valuesOf = (issuer) => ({
  url: issuer.url,
  audiences: issuer.audiences.join('\n'),
  user: issuer.user_claim,
  roles: issuer.roles_claim ?? '',
  required: Object.entries(issuer.required_claims)
    .map((pair) => pair.join('='))
    .join('\n'),
  source: (issuer.keys && 'fixed') || (issuer.keys_url && 'url') || 'discovery',
  keysUrl: issuer.keys_url ?? '',
  keys: issuer.keys ?? '',
  lifetime: exactDuration(issuer.max_lifetime_ms),
  skew: exactDuration(issuer.clock_skew_ms),
});

/** @param {Values} values @returns {Api['IssuerSettings']} */
export const settingsOf = (values) => ({
  url: values.url.trim(),
  audiences: lines(values.audiences),
  user_claim: pointer(values.user),
  roles_claim: pointer(values.roles),
  required_claims: requiredClaims(values.required),
  keys_url: values.keysUrl.trim(),
  keys: values.keys.trim(),
  max_lifetime_ms: parseDuration(values.lifetime),
  clock_skew_ms: parseDuration(values.skew),
});

/** The command keeps the settings that it omits, so it names the changed ones. @param {string} alias @param {Values} values @param {Values} before */
export function issuerCommand(alias, values, before) {
  const changed = (/** @type {Name} */ name) => values[name] !== before[name] && lines(values[name]);
  const options = {
    url: changed('url'),
    audience: changed('audiences'),
    'user-claim': changed('user'),
    'roles-claim': changed('roles'),
    require: changed('required'),
    'keys-url': values.source === 'discovery' ? changed('source') && [] : values.source === 'url' && changed('keysUrl'),
    'keys-file': values.source === 'fixed' && changed('keys') && ['keys.json'],
    'max-lifetime': changed('lifetime'),
    'clock-skew': changed('skew'),
  };
  const cleared = Object.entries(options).flatMap(([name, given]) => (given && !given.length ? `--${name} ''` : []));
  return [cli('gq-admin set-issuer', [alias || 'ALIAS'], options), ...cleared].join(' ');
}
