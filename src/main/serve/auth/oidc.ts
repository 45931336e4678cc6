/** Sign-in through an OpenID provider: the authorization code flow with PKCE, and the mapping of groups to roles. */
import type { Configuration, CustomFetch } from 'openid-client'
import { accessOf, ROLES, type Role } from '../../../contract/access'
import type { SignInError } from '../../../contract/loopback'
import { fail, ok, type Result } from '../../../core/base'
import type { Caller } from '../../../wire/handlers'
import { newToken } from '../../listening'
import { readBody, send } from '../../outgoing'
import type { Person } from './sessions'

export interface OidcSettings {
  readonly issuer: string
  /** PEM. It replaces the system's authorities. */
  readonly ca?: string | undefined
  readonly clientId: string
  /** Null for a public client. */
  readonly clientSecret: string | null
  readonly clientAuthMethod: 'client_secret_basic' | 'client_secret_post'
  readonly scopes?: readonly string[] | undefined
  readonly nameClaim?: string | undefined
  readonly groupsClaim: string
  readonly groups: Readonly<
    Record<string, { readonly role: Role; readonly clusters?: readonly string[] | null | undefined }>
  >
}

/** The secrets of one attempt, which the browser holds until it returns from the provider. */
export interface Attempt {
  readonly state: string
  readonly nonce: string
  readonly verifier: string
}

const REQUEST_TIMEOUT_MS = 5_000
const RESPONSE_BYTES_MAX = 1024 * 1024
const DISCOVERY_KEPT_MS = 10 * 60_000
const DEFAULT_SCOPES = ['profile', 'email', 'groups']
const NAME_CLAIMS = ['preferred_username', 'email', 'sub']

export class Oidc {
  readonly #settings: OidcSettings
  #discovery: { readonly untilMs: number; readonly configuration: Promise<Configuration> } | null = null

  constructor(settings: OidcSettings) {
    this.#settings = settings
  }

  /** Returns the provider's address to send the browser to. */
  async begin(callback: URL): Promise<Result<{ readonly url: URL; readonly attempt: Attempt }, SignInError>> {
    const client = await import('openid-client')
    try {
      const configuration = await this.#discover()
      const supported = configuration.serverMetadata().scopes_supported ?? ['profile', 'email']
      const scopes = this.#settings.scopes ?? DEFAULT_SCOPES.filter((scope) => supported.includes(scope))
      const attempt = { state: newToken(), nonce: newToken(), verifier: newToken() }
      const url = client.buildAuthorizationUrl(configuration, {
        redirect_uri: callback.href,
        scope: [...new Set(['openid', ...scopes])].join(' '),
        state: attempt.state,
        nonce: attempt.nonce,
        code_challenge: await client.calculatePKCECodeChallenge(attempt.verifier),
        code_challenge_method: 'S256',
      })
      return ok({ url, attempt })
    } catch (error) {
      return fail(
        'provider-unreachable',
        `The OpenID provider ${this.#settings.issuer} cannot be used: ${reasonOf(error)}.`,
      )
    }
  }

  /** `callback` has the query that the provider sent the browser back with. */
  async finish(callback: URL, attempt: Attempt): Promise<Result<Person, SignInError>> {
    const client = await import('openid-client')
    const { issuer, nameClaim, groupsClaim } = this.#settings
    const nameClaims = nameClaim === undefined ? NAME_CLAIMS : [nameClaim]
    let claims: Readonly<Record<string, unknown>>
    try {
      const configuration = await this.#discover()
      const tokens = await client.authorizationCodeGrant(configuration, callback, {
        expectedState: attempt.state,
        expectedNonce: attempt.nonce,
        pkceCodeVerifier: attempt.verifier,
      })
      const identity = tokens.claims() ?? { sub: '' }
      const isComplete = [groupsClaim, ...nameClaims.slice(0, 1)].every((name) => claimAt(identity, name) !== undefined)
      const hasUserInfo = configuration.serverMetadata().userinfo_endpoint !== undefined
      const more =
        !isComplete && hasUserInfo ? await client.fetchUserInfo(configuration, tokens.access_token, identity.sub) : {}
      claims = { ...more, ...identity }
    } catch (error) {
      const code = error instanceof client.AuthorizationResponseError ? 'provider-refused' : 'provider-failed'
      return fail(code, `The sign-in at ${issuer} failed: ${reasonOf(error)}.`)
    }
    const given = nameClaims
      .map((name) => claimAt(claims, name))
      .find((each) => typeof each === 'string' && each !== '')
    if (typeof given !== 'string') return fail('provider-failed', `${issuer} sent no claim ${nameClaims.join(' or ')}.`)
    // Without spaces and brackets, a name cannot pass for a local caller.
    const name = given.slice(0, 128).replace(/[^\p{L}\p{N}._@+-]/gu, '_')
    const groups = [claimAt(claims, groupsClaim)].flat().filter((group) => typeof group === 'string')
    const mapped = groups.filter((group) => Object.hasOwn(this.#settings.groups, group))
    return mapped.length > 0
      ? ok({ issuer, name, groups: mapped })
      : fail('no-group', `${name} is in no group that has a role: the claim ${groupsClaim} lists ${groups.length}.`)
  }

  /** A person has the highest role of their groups, on the clusters of the groups that have this role. */
  callerOf({ issuer, name, groups }: Person): Caller | null {
    if (issuer !== this.#settings.issuer) return null
    const grants = Object.entries(this.#settings.groups).flatMap(([group, grant]) =>
      groups.includes(group) ? [grant] : [],
    )
    const role = ROLES.findLast((each) => grants.some((grant) => grant.role === each))
    if (role === undefined) return null
    const scopes = grants.filter((grant) => grant.role === role).map(({ clusters }) => clusters)
    const clusters = scopes.every(Boolean) ? [...new Set(scopes.flatMap((scope) => scope ?? []))] : null
    return { name, access: accessOf(role), clusters, channel: 'browser' }
  }

  /** Runs at a sign-in rather than at the start, so that the server does not depend on the provider. */
  #discover(): Promise<Configuration> {
    if (this.#discovery === null || this.#discovery.untilMs < performance.now()) {
      const configuration = discover(this.#settings)
      this.#discovery = { untilMs: performance.now() + DISCOVERY_KEPT_MS, configuration }
      configuration.catch(() => void (this.#discovery = null))
    }
    return this.#discovery.configuration
  }
}

/** The library sends only forms. Like `fetch`, this fails with a TypeError, which the library passes on. */
const fetchTrusting =
  (ca: string | undefined): CustomFetch =>
  (url, { method, headers, body }) => {
    const form = body instanceof URLSearchParams ? body.toString() : undefined
    const request = { method, headers, body: form, ca, timeoutMs: REQUEST_TIMEOUT_MS }
    return send(
      new URL(url),
      request,
      async (response) =>
        new Response(String(await readBody(response, RESPONSE_BYTES_MAX)) || null, {
          status: response.statusCode ?? 0,
          headers: Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)])),
        }),
    ).catch((cause: unknown) => {
      throw new TypeError('the request failed', { cause })
    })
  }

async function discover({
  issuer,
  ca,
  clientId,
  clientSecret,
  clientAuthMethod,
}: OidcSettings): Promise<Configuration> {
  const client = await import('openid-client')
  const withSecret = clientAuthMethod === 'client_secret_post' ? client.ClientSecretPost : client.ClientSecretBasic
  const url = new URL(issuer)
  return client.discovery(url, clientId, undefined, clientSecret === null ? client.None() : withSecret(clientSecret), {
    [client.customFetch]: fetchTrusting(ca),
    // The configuration allows plain HTTP only on loopback.
    execute: url.protocol === 'http:' ? [client.allowInsecureRequests] : [],
  })
}

/** `name` is a claim, or a path into one, such as `realm_access.roles`. */
const claimAt = (claims: Readonly<Record<string, unknown>>, name: string): unknown =>
  claims[name] ??
  name.split('.').reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], claims)

/** Describes an error by its messages and OAuth code alone, since its other fields may hold tokens. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown error'
  const code =
    'error' in error && typeof error.error === 'string' ? ` (${error.error.replace(/\W/g, '').slice(0, 40)})` : ''
  return `${error.message}${code}${error.cause instanceof Error ? `: ${error.cause.message}` : ''}`
}
