// SPDX-License-Identifier: MIT
// An OpenID provider for the tests: node provider.js SETTINGS.json. tests/e2e/kit/oidc.py writes the settings.
// The package's own login pages load a font from the Internet, so this file has a page of its own.
import { generateKeyPair, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import Provider from 'oidc-provider';
/** @import { IncomingMessage, ServerResponse } from 'node:http' */

/** Read for each use, so that a test can change the accounts. */
const settings = () => JSON.parse(readFileSync(process.argv[2], 'utf8'));
const { issuer, port, certificate, key, client } = settings();
// With generateKeyPairSync(), Node.js 20 deadlocks if it collects garbage while it exports the key.
const pair =
  client.id_token_signed_response_alg === 'ES256'
    ? await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' })
    : await promisify(generateKeyPair)('rsa', { modulusLength: 2048 });

const provider = new Provider(issuer, {
  clients: [client],
  jwks: { keys: [pair.privateKey.export({ format: 'jwk' })] },
  cookies: { keys: [randomBytes(32).toString('hex')] },
  claims: { openid: ['sub'], email: ['email', 'email_verified'], groups: ['groups'], profile: ['name'] },
  pkce: { required: () => true },
  features: { devInteractions: { enabled: false } },
  /** @param {unknown} _context @param {string} id */
  findAccount: (_context, id) => ({ accountId: id, claims: () => ({ sub: id, ...settings().accounts[id] }) }),
});

const FORM = `<!DOCTYPE html><html lang="en"><title>Provider</title><link rel="icon" href="data:,"><h1>Provider</h1>
<form method="post"><input name="account" aria-label="Account"><button id="allow">Log in</button><button id="deny" name="deny" value="1">Cancel</button></form>`;

/** Any account logs in without a password, and consents to all scopes. @param {IncomingMessage} request @param {ServerResponse} response */
async function interact(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  if (request.method !== 'POST') return response.setHeader('Content-Type', 'text/html').end(FORM);
  const form = new URLSearchParams(await text(request));
  if (form.has('deny'))
    return provider.interactionFinished(request, response, { error: 'access_denied', error_description: 'cancelled <b>by</b> the user' });
  const accountId = form.get('account');
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

// The package accepts both ways of sending a secret from any client. Other providers insist on the registered one.
provider.use(async (/** @type {any} */ context, /** @type {() => Promise<void>} */ next) => {
  if (context.path === '/token' && context.get('authorization') && client.token_endpoint_auth_method === 'client_secret_post')
    Object.assign(context, { status: 401, body: { error: 'invalid_client' } });
  else await next();
});

const serve = provider.callback();
createServer({ cert: readFileSync(certificate), key: readFileSync(key) }, (request, response) =>
  request.url?.startsWith('/interaction/') ? interact(request, response) : serve(request, response),
).listen(port, '127.0.0.1');
