/** The settings of a service: their checks, their storage, and the resolution of their references. */
import path from 'node:path'
import type { SecretStore } from '#contract/ports'
import { KIND_TRAITS, type Service, type ServiceKind, type ValueOrReference } from '#contract/receivers'
import { bySurface, fail, ok, t, TextError, textOf, type Failure, type Result, type Text } from '#core/base'
import { readTextFile } from '#main/text-file'

/** A service with its secrets in clear. */
export interface Endpoint extends Pick<Service, 'kind' | 'user' | 'from' | 'to'> {
  readonly url: URL
  readonly secret?: string | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
  readonly ca?: string | undefined
}

/** `isSealed`: the secret store has encrypted the URL, the secret and the header values, unless they are references. */
export type StoredService = Service & { readonly isSealed: boolean }

type Checked<Value> = Result<Value, 'invalid-input'>

const FILE_BYTES_MAX = 1024 * 1024
/** These paths name a different file in each process. */
const PER_PROCESS_PATH = /^\/(dev\/(stdin$|fd\/)|proc\/)/
/** Query parameters that are known to hold no secret. They are ntfy's. */
const PLAIN_PARAMETERS = ['template', 'tpl', 'title', 'priority', 'prio', 'tags', 'markdown', 'cache', 'firebase']

export const isCredentialHeader = (name: string): boolean =>
  /auth|token|key|secret|passw|cookie|signature|credential/i.test(name)

export const headerMistake = (value: string): Text | null =>
  /^[\t\x20-\x7e]*$/.test(value) ? null : t`The value of a header must be one line of ASCII.`

export const caMistake = (text: string): Text | null =>
  /-----BEGIN (TRUSTED )?CERTIFICATE-----/.test(text) ? null : t`The CA certificate must be in PEM format.`

export function parseUrl(kind: ServiceKind, text: string): Checked<URL> {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : null
  const [secure, plain] = kind === 'email' ? ['smtps:', 'smtp:'] : ['https:', 'http:']
  if (url === null || url.hostname === '' || ![secure, plain].includes(url.protocol))
    return fail(
      'invalid-input',
      kind === 'email' ? t`This is not the URL of an SMTP server.` : t`This is not a webhook URL.`,
      t`The URL must begin with ${secure}// or ${plain}//.`,
    )
  if (/^[^?]*[,;]https?:\/\/|\shttps?:\/\//i.test(text.trim()))
    return fail('invalid-input', t`A webhook can have only one URL.`, t`Add a receiver for each URL.`)
  if (kind === 'ntfy' && url.pathname === '/')
    return fail('invalid-input', t`The URL has no topic.`, t`Append the topic, as in https://ntfy.example/alerts.`)
  return ok(url)
}

/** The part of a URL that is no secret. */
export const destinationOf = ({ protocol, host }: URL): string => `${protocol}//${host}`

/** Returns the first setting that is missing, or that the kind does not have. */
export function settingsMistake({ kind, user, secret, headers, from, to = [], everyMs }: Service): Text | null {
  const takes = KIND_TRAITS[kind].secret
  const mistakes: [boolean, Text][] = [
    [takes === null && secret !== undefined, t`A receiver of kind ${kind} does not use any secret other than its URL.`],
    [takes === 'routingKey' && secret === undefined, t`PagerDuty needs the routing key of an integration.`],
    [
      user !== undefined && takes !== 'login' && takes !== 'password',
      t`A receiver of kind ${kind} does not take a user name.`,
    ],
    [user !== undefined && secret === undefined, t`A user name requires a password.`],
    [takes === 'password' && secret !== undefined && user === undefined, t`A password requires a user name.`],
    [
      kind === 'email' && (from === undefined || to.length === 0),
      t`An e-mail receiver needs a sender and a recipient.`,
    ],
    [kind === 'email' && headers !== undefined, t`An e-mail receiver cannot have HTTP headers.`],
    [
      kind !== 'email' && (from !== undefined || to.length > 0),
      t`Only an e-mail receiver can have a sender and recipients.`,
    ],
    [kind !== 'heartbeat' && everyMs !== undefined, t`Only a heartbeat receiver can have an interval.`],
  ]
  return mistakes.find(([applies]) => applies)?.[1] ?? null
}

export const referencesOf = ({ url, secret, headers = {}, ca }: Service): object[] =>
  [url, secret, ca, ...Object.values(headers)].filter((each) => typeof each === 'object')

/** Maps the values that may be secret. */
async function mapSecrets<Value>(
  { url, secret, headers }: Service,
  map: (given: ValueOrReference) => Promise<Value>,
): Promise<{ url: Value; secret?: Value; headers?: Record<string, Value> }> {
  const mapped: [string, Value][] = []
  for (const [name, value] of Object.entries(headers ?? {})) mapped.push([name, await map(value)])
  return {
    url: await map(url),
    ...(secret !== undefined && { secret: await map(secret) }),
    ...(headers !== undefined && { headers: Object.fromEntries(mapped) }),
  }
}

class Unusable extends TextError {}
class Undecryptable extends Error {
  readonly why: Failure<'locked' | 'undecryptable'> | undefined

  constructor(why: Undecryptable['why']) {
    super()
    this.why = why
  }
}

function unusable(reason: Text): never {
  throw new Unusable(reason)
}

async function readFile(file: string): Promise<string> {
  if (/:\/\//.test(file) || !path.isAbsolute(file) || PER_PROCESS_PATH.test(file))
    unusable(t`A file reference must be the absolute path of a regular file.`)
  const read = await readTextFile(file, { bytesMax: FILE_BYTES_MAX, isRegular: true })
  return read.ok ? read.value : unusable(textOf(read.error, 'message'))
}

async function readReference(reference: Exclude<ValueOrReference, string>): Promise<string> {
  if ('file' in reference) {
    const text = (await readFile(reference.file)).replace(/^\s*\n|\n\s*$/g, '')
    return /^.+$/.test(text) ? text : unusable(t`${reference.file} must contain exactly one line of text.`)
  }
  // Any other spelling may be the secret itself.
  const shown = /^[A-Z_][A-Z\d_]*$/.test(reference.env) ? ` ${reference.env}` : ''
  const value = Object.hasOwn(process.env, reference.env) ? process.env[reference.env] : undefined
  return value === undefined || value === ''
    ? unusable(t`The environment variable${shown} is not set for the console.`)
    : value
}

/** Reads the references anew, so that a rotated secret needs no restart. */
export async function resolveEndpoint(
  service: StoredService,
  store: SecretStore,
): Promise<Result<Endpoint, 'invalid-input' | 'locked' | 'undecryptable'>> {
  const unseal = async (sealed: string): Promise<string> => {
    const value = await store.unseal(sealed).catch(() => null)
    if (value === null) throw new Undecryptable(store.whyUnreadable?.(sealed))
    return value
  }
  try {
    const { url, secret, headers } = await mapSecrets(service, (given) =>
      typeof given !== 'string' ? readReference(given) : service.isSealed ? unseal(given) : Promise.resolve(given),
    )
    const ca = typeof service.ca === 'object' ? await readFile(service.ca.file) : service.ca
    const mistakes = [...Object.values(headers ?? {}).map(headerMistake), ca === undefined ? null : caMistake(ca)]
    for (const mistake of mistakes) if (mistake !== null) unusable(mistake)
    const parsed = parseUrl(service.kind, url)
    return parsed.ok ? ok({ ...service, url: parsed.value, secret, headers, ca }) : parsed
  } catch (error) {
    if (error instanceof Unusable) return fail('invalid-input', error.text)
    if (error instanceof Undecryptable)
      return error.why
        ? { ok: false, error: error.why }
        : fail('undecryptable', t`The secret store cannot decrypt the address.`)
    throw error
  }
}

function holdsCredentials({ url, secret, headers = {} }: Service): boolean {
  const literal = typeof url === 'string' ? new URL(url) : null
  return (
    typeof secret === 'string' ||
    Object.entries(headers).some(([name, value]) => typeof value === 'string' && isCredentialHeader(name)) ||
    (literal !== null &&
      (literal.username + literal.password !== '' ||
        [...literal.searchParams.keys()].some((name) => !PLAIN_PARAMETERS.includes(name))))
  )
}

/** Without a secret store, only a service that holds no evident credentials is stored. Its URL must be valid. */
export async function sealService(service: Service, store: SecretStore): Promise<Checked<StoredService>> {
  try {
    const sealed = await mapSecrets(service, async (given) =>
      typeof given === 'string' ? ((await store.seal(given)) ?? unusable('')) : given,
    )
    return ok({ ...service, ...sealed, isSealed: true })
  } catch (error) {
    if (!(error instanceof Unusable)) throw error
  }
  return holdsCredentials(service)
    ? fail(
        'invalid-input',
        t`These settings may contain a secret, but no secret store is available.`,
        bySurface(
          'Give the secret in a file: `quorate alerts receivers add` takes --url-file, --secret-file and --header-file, and `quorate receiver` keys such as urlFile and tokenFile.',
          t`Unlock the system’s keyring, or keep the secret in a file. On a server, that file can be specified only on its command line or in its configuration file.`,
        ),
      )
    : ok({ ...service, isSealed: false })
}
