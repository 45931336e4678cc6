/** The attach form, and its conversion to and from a target. Pure. */
import { isKubernetesAddress, KUBERNETES_SCHEME, splitAddresses } from '#core/base'
import { targetOfDraft, type ParsedConnectionText } from '#contract/attaching'
import {
  isAddressMapping,
  isSocketFile,
  placeholderEndpoint,
  plaintextOptionsOf,
  takesAddressMap,
  usesKubeconfig,
  type Route,
  type EngineDescription,
  type EngineOption,
  type Target,
  type Verification,
} from '#contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { isEndpoint } from '../../composables/engines/endpoint'

export interface AttachForm {
  /** Empty: the engine is detected by connecting to the port. */
  engine: string
  /** Empty: the cluster is named after its engine and its first host. */
  name: string
  endpoints: string
  /** The SSH host, or a Kubernetes context and namespace. Empty: the members are reached directly. */
  via: string
  sshConfig: string
  kubeconfig: string
  /** `ANNOUNCED=REACHABLE`, one on each line. */
  addressMap: string
  security: 'plain' | Verification
  ca: string
  certificate: string
  key: string
  serverName: string
  user: string
  password: string
  secondPassword: string
  /** Empty: the databases that the members manage are not queried. */
  dbUser: string
  dbPassword: string
  /** The console holds the password from the pasted text, and that password takes precedence. */
  isPasswordHeld: boolean
  options: Record<string, string>
}

/** Returns the fields that pasted text can set. The route and the name are set apart from them. */
export const fieldsOf = ({
  draft,
  hasPassword,
}: Pick<ParsedConnectionText, 'draft' | 'hasPassword'>): Omit<
  AttachForm,
  'name' | 'via' | 'sshConfig' | 'kubeconfig' | 'addressMap' | 'password' | 'secondPassword' | 'dbUser' | 'dbPassword'
> => {
  const {
    engine = '',
    endpoints = [],
    security = 'plain',
    ca = '',
    certificate = '',
    key = '',
    serverName = '',
    user = '',
    options,
  } = draft
  return {
    engine,
    endpoints: endpoints.join(', '),
    security,
    ca,
    certificate,
    key,
    serverName,
    user,
    isPasswordHeld: hasPassword,
    options: { ...options },
  }
}

export const EMPTY_FORM: AttachForm = {
  name: '',
  via: '',
  sshConfig: '',
  kubeconfig: '',
  addressMap: '',
  password: '',
  secondPassword: '',
  dbUser: '',
  dbPassword: '',
  ...fieldsOf({ draft: {}, hasPassword: false }),
}

/** A validation error: a key of attach.errors, with the offending text. */
export interface FormError {
  readonly key: 'endpoints' | 'endpoint' | 'scheme' | 'many' | 'pair' | 'pem' | 'user' | 'context' | 'mapping'
  readonly text?: string
}
export type FormErrors = Partial<
  Record<'endpoints' | 'ca' | 'certificate' | 'key' | 'user' | 'dbUser' | 'context' | 'addressMap', FormError>
>

const ENDPOINTS_MAX = 64

export const endpointsOf = (text: string): readonly string[] => [...new Set(splitAddresses(text))]

const withPort = (endpoint: string, port: number): string =>
  isEndpoint(`${endpoint}:${port}`) ? `${endpoint}:${port}` : endpoint

function endpointError(text: string, engine: EngineDescription | undefined): FormError | undefined {
  const endpoints = endpointsOf(text)
  if (endpoints.length === 0) return { key: 'endpoints' }
  if (endpoints.length > ENDPOINTS_MAX) return { key: 'many' }
  const invalid = endpoints.find(
    (each) => !isEndpoint(withPort(each, 1)) && !(engine?.defaultSocket && isSocketFile(each)),
  )
  // A full URL may contain a password, so it is not echoed.
  return invalid === undefined
    ? undefined
    : /@|:\/\//.test(invalid)
      ? { key: 'scheme' }
      : { key: 'endpoint', text: invalid }
}

const mappingsOf = ({ engine, via, addressMap }: AttachForm): string[] =>
  takesAddressMap({ engine, via: via.trim() }) ? (addressMap.replace(/ ?= ?/g, '=').match(/[^\s,]+/g) ?? []) : []

const isPemOrPath = (text: string): boolean => text.includes('-----BEGIN') || /^(\/|[a-z]:[\\/])/i.test(text)
const hasPassword = (form: AttachForm): boolean => form.isPasswordHeld || form.password !== ''

/** Validates the form; valid fields have no entry. `engine` is undefined until it is known. */
export function errorsOf(form: AttachForm, engine: EngineDescription | undefined): FormErrors {
  const errors: FormErrors = {}
  if (engine?.addressOption)
    return (form.options[engine.addressOption] ?? '').trim() === '' ? { context: { key: 'context' } } : {}
  const endpoints = endpointError(form.endpoints, engine)
  if (endpoints) errors.endpoints = endpoints
  const mapping = mappingsOf(form).find((each) => !isAddressMapping(each))
  if (mapping !== undefined) errors.addressMap = { key: 'mapping', text: mapping }
  if (form.security !== 'plain') {
    for (const field of ['ca', 'certificate', 'key'] as const) {
      const text = form[field].trim()
      if (text !== '' && !isPemOrPath(text) && !(field === 'ca' && text === 'system')) errors[field] = { key: 'pem' }
    }
    if ((form.certificate.trim() === '') !== (form.key.trim() === ''))
      errors[form.key.trim() === '' ? 'key' : 'certificate'] = { key: 'pair' }
  }
  if (
    engine?.fields.includes('user') &&
    engine.defaultUser === undefined &&
    hasPassword(form) &&
    form.user.trim() === ''
  )
    errors.user = { key: 'user' }
  if (engine?.takesDbAuth && form.dbPassword !== '' && form.dbUser.trim() === '') errors.dbUser = { key: 'user' }
  return errors
}

const nonEmpty = (entries: readonly (readonly [string, string | undefined])[]): Record<string, string> =>
  Object.fromEntries(entries.flatMap(([name, text = '']) => (text.trim() === '' ? [] : [[name, text.trim()]])))

export const isThroughSsh = ({ via }: AttachForm): boolean => via.trim() !== '' && !isKubernetesAddress(via.trim())
export const needsKubeconfig = ({ engine, via }: AttachForm): boolean => usesKubeconfig({ engine, via: via.trim() })

/** Returns the options that apply on the form's route. */
export const optionsOf = (form: AttachForm, engine: EngineDescription | undefined): readonly EngineOption[] =>
  (engine?.options ?? []).filter(({ needsPods }) => !needsPods || needsKubeconfig(form))

/** Returns the option that states plaintext. Null if the engine's scheme does that. */
export function plaintextOptionFor({ tls, options }: EngineDescription): { name: string; value: string } | null {
  const candidates =
    'parameter' in tls
      ? Object.keys(tls.values).map((value) => ({ name: tls.parameter.toLowerCase(), value }))
      : (options ?? []).map(({ name, checked = '' }) => ({ name, value: checked }))
  return candidates.find(({ name, value }) => name in plaintextOptionsOf({ [name]: value })) ?? null
}

/** Returns the route, without the settings that it does not use. */
export const routeOf = (form: AttachForm): Pick<Route, 'via' | 'sshConfig' | 'kubeconfig'> =>
  nonEmpty([
    ['via', form.via],
    ['sshConfig', isThroughSsh(form) ? form.sshConfig : ''],
    ['kubeconfig', needsKubeconfig(form) ? form.kubeconfig : ''],
  ])

/** Returns the target, with only the fields that the engine accepts. */
export function targetOf(form: AttachForm, engine: EngineDescription | undefined): Target {
  const fields = engine?.fields ?? ['ca', 'certificate', 'key', 'serverName']
  const options = {
    ...(form.security === 'plain' && plaintextOptionsOf(form.options)),
    ...nonEmpty(optionsOf(form, engine).map(({ name }) => [name, form.options[name]])),
  }
  if (engine?.addressOption) {
    const added = endpointsOf(form.endpoints).slice(1)
    const endpoints = [placeholderEndpoint(engine, options), ...added]
    return { engine: engine.id, endpoints, tls: null, auth: null, options, ...routeOf(form) }
  }
  return {
    ...targetOfDraft(
      {
        ...(engine && { engine: engine.id }),
        endpoints: endpointsOf(form.endpoints).map((each) => (engine ? withPort(each, engine.defaultPort) : each)),
        security: form.security,
        ...nonEmpty(fields.flatMap((field) => (field === 'password' ? [] : [[field, form[field]]]))),
        ...(Object.keys(options).length > 0 && { options }),
        ...(fields.includes('password') && hasPassword(form) && { password: form.isPasswordHeld ? '' : form.password }),
        ...(engine?.secondPassword !== undefined &&
          form.secondPassword !== '' && { secondPassword: form.secondPassword }),
        ...(engine?.takesDbAuth && { ...nonEmpty([['dbUser', form.dbUser]]), dbPassword: form.dbPassword }),
      },
      engine?.defaultUser,
    ),
    ...routeOf(form),
    ...(mappingsOf(form).length > 0 && { addressMap: mappingsOf(form) }),
  }
}

/**
 * Returns the name of a cluster that the user leaves unnamed. An SSH host is preferred, since it is more descriptive
 * than its loopback address.
 */
export const defaultClusterName = (form: AttachForm): string =>
  [
    form.engine,
    form.options['context'] ||
      form.via.trim().replace(KUBERNETES_SCHEME, '') ||
      endpointsOf(form.endpoints)[0]?.replace(/:\d+$|^\/.*/, ''),
  ]
    .filter(Boolean)
    .join('-')
    .slice(0, CLUSTER_NAME_CHARACTERS_MAX)

/** Returns the form for an existing target, without its secrets. */
export const formOf = ({
  engine = '',
  endpoints,
  via = '',
  sshConfig = '',
  kubeconfig = '',
  addressMap = [],
  tls,
  auth,
  dbAuth,
  options,
}: Target): AttachForm => ({
  ...EMPTY_FORM,
  engine,
  endpoints: endpoints.join(', '),
  via,
  sshConfig,
  kubeconfig,
  addressMap: addressMap.join('\n'),
  security: tls ? (tls.verify ?? 'full') : 'plain',
  ca: tls?.ca ?? '',
  certificate: tls?.certificate ?? '',
  key: tls?.key ?? '',
  serverName: tls?.serverName ?? '',
  user: auth?.user ?? '',
  options: { ...options },
  dbUser: dbAuth?.user ?? '',
})
