/** What is typed into the form, and the target it stands for. Pure. */
import { targetOfDraft, type Understood } from '../../../../contract/attaching'
import type { EngineDescription, Target, Verification } from '../../../../contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '../../../../contract/fields'
import { isEndpoint } from '../../composables/engines/endpoint'

export interface AttachForm {
  /** Empty: the port is asked. */
  engine: string
  /** Empty: the cluster is named after its engine and its first host. */
  name: string
  endpoints: string
  /** Empty: the members are reached from here. */
  via: string
  sshConfig: string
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
  /** The console holds the password of the pasted text, and that one counts. */
  isPasswordHeld: boolean
  options: Record<string, string>
}

/** All that a pasted text can say. The way to the members and the name are the user's own. */
export const fieldsOf = ({
  draft,
  hasPassword,
}: Pick<Understood, 'draft' | 'hasPassword'>): Omit<
  AttachForm,
  'name' | 'via' | 'sshConfig' | 'password' | 'secondPassword' | 'dbUser' | 'dbPassword'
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
  password: '',
  secondPassword: '',
  dbUser: '',
  dbPassword: '',
  ...fieldsOf({ draft: {}, hasPassword: false }),
}

/** What is wrong with a field: a key of attach.errors, with the text it is about. */
export interface FormError {
  readonly key: 'endpoints' | 'endpoint' | 'scheme' | 'many' | 'pair' | 'pem' | 'user'
  readonly text?: string
}
export type FormErrors = Partial<Record<'endpoints' | 'ca' | 'certificate' | 'key' | 'user' | 'dbUser', FormError>>

const ENDPOINTS_MAX = 64

export const endpointsOf = (text: string): readonly string[] => [
  ...new Set(
    text
      .split(/[\s,;]+/)
      .map((each) => each.trim())
      .filter(Boolean),
  ),
]

const withPort = (endpoint: string, port: number): string =>
  isEndpoint(`${endpoint}:${port}`) ? `${endpoint}:${port}` : endpoint

function endpointError(text: string): FormError | undefined {
  const endpoints = endpointsOf(text)
  if (endpoints.length === 0) return { key: 'endpoints' }
  if (endpoints.length > ENDPOINTS_MAX) return { key: 'many' }
  const wrong = endpoints.find((each) => !isEndpoint(withPort(each, 1)))
  // A whole address may hold a password, and is not repeated.
  return wrong === undefined ? undefined : /@|:\/\//.test(wrong) ? { key: 'scheme' } : { key: 'endpoint', text: wrong }
}

const isPemOrPath = (text: string): boolean => text.includes('-----BEGIN') || /^(\/|[a-z]:[\\/])/i.test(text)
const hasPassword = (form: AttachForm): boolean => form.isPasswordHeld || form.password !== ''

/** Nothing for a field that is right. `engine` is undefined as long as it is not known. */
export function errorsOf(form: AttachForm, engine: EngineDescription | undefined): FormErrors {
  const errors: FormErrors = {}
  const endpoints = endpointError(form.endpoints)
  if (endpoints) errors.endpoints = endpoints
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

export const wayOf = ({ via, sshConfig }: AttachForm): Pick<Target, 'via' | 'sshConfig'> =>
  via.trim() === '' ? {} : { via: via.trim(), ...(sshConfig.trim() !== '' && { sshConfig: sshConfig.trim() }) }

const filled = (entries: readonly (readonly [string, string | undefined])[]): Record<string, string> =>
  Object.fromEntries(entries.flatMap(([name, text = '']) => (text.trim() === '' ? [] : [[name, text.trim()]])))

/** Holds only what the engine takes. */
export function targetOf(form: AttachForm, engine: EngineDescription | undefined): Target {
  const fields = engine?.fields ?? ['ca', 'certificate', 'key', 'serverName']
  const options = filled((engine?.options ?? []).map(({ name }) => [name, form.options[name]]))
  return {
    ...targetOfDraft(
      {
        ...(engine && { engine: engine.id }),
        endpoints: endpointsOf(form.endpoints).map((each) => (engine ? withPort(each, engine.defaultPort) : each)),
        security: form.security,
        ...filled(fields.flatMap((field) => (field === 'password' ? [] : [[field, form[field]]]))),
        ...(Object.keys(options).length > 0 && { options }),
        ...(fields.includes('password') && hasPassword(form) && { password: form.isPasswordHeld ? '' : form.password }),
        ...(engine?.secondPassword !== undefined &&
          form.secondPassword !== '' && { secondPassword: form.secondPassword }),
        ...(engine?.takesDbAuth && { ...filled([['dbUser', form.dbUser]]), dbPassword: form.dbPassword }),
      },
      engine?.defaultUser,
    ),
    ...wayOf(form),
  }
}

/**
 * For a cluster that the user does not name. Behind another host, that one says more than an address of its loopback.
 */
export const usualName = (form: AttachForm): string =>
  [form.engine, form.via.trim() || endpointsOf(form.endpoints)[0]?.replace(/:\d+$/, '')]
    .filter(Boolean)
    .join('-')
    .slice(0, CLUSTER_NAME_CHARACTERS_MAX)

/** The form for a target that is already known; its secrets are not in it. */
export const formOf = ({
  engine = '',
  endpoints,
  via = '',
  sshConfig = '',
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
  security: tls ? (tls.verify ?? 'full') : 'plain',
  ca: tls?.ca ?? '',
  certificate: tls?.certificate ?? '',
  key: tls?.key ?? '',
  serverName: tls?.serverName ?? '',
  user: auth?.user ?? '',
  options: { ...options },
  dbUser: dbAuth?.user ?? '',
})
