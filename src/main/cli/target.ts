/** The target of `observe` and `cluster attach`, and the options that go with an address. */
import { existsSync } from 'node:fs'
import type { Command } from 'commander'
import * as v from 'valibot'
import { targetOfDraft, type TargetDraft } from '#contract/attaching'
import {
  addressMappingSchema,
  addressOf,
  givenEndpointSchema,
  isSocketFile,
  takesAddressMap,
  targetAddressOf,
  targetSchema,
  usesKubeconfig,
  type Route,
  type Target,
} from '#contract/engines'
import { fail, ok, type Result } from '#core/base'
import {
  draftFromAddress,
  ENGINES,
  exampleAddress,
  describeAddressFormats,
  parseAddress,
  type Address,
  type Engine,
} from '#console/engines'
import { processTerminal } from '../terminal/prompts'
import { environmentSecret, secretFileOf, tokenFileOption } from './engine-token'
import { readPassword } from './password-file'
import { sshOptions, type SshFlags } from './ssh-options'
import { kubeconfigOf, kubeconfigOption } from './tunnels'
import { formatColumns } from './columns'

export interface AddressTarget {
  readonly kind: 'address'
  readonly target: Target
  /**
   * Fallback credentials: the password from the environment, with the engine's default user. It may be meant for
   * another cluster, so it is sent only after a member has required authentication.
   */
  readonly ifAsked?: Target['auth']
  /** The parameters of the address that Quorate has no use for. */
  readonly ignored?: readonly string[]
}
/** `named`: the name or id of a cluster that a running console knows. */
export type ObserveTarget = AddressTarget | { readonly kind: 'named'; readonly name: string }

export interface TargetOptions {
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly serverName?: string
  readonly user?: string
  readonly password?: string
  readonly secondPassword?: string
  readonly dbUser?: string
  readonly dbPassword?: string
  readonly via?: string
  readonly sshConfig?: string
  readonly kubeconfig?: string
  readonly map?: readonly string[]
}

const usageError = (message: string, hint: string) => fail('usage', message, hint)
export const EXAMPLE_ADDRESS = exampleAddress(ENGINES[0])
const EXAMPLE = `For example: quorate observe ${EXAMPLE_ADDRESS}`
const DETECTION_HINT = 'Specify only HOST:PORT, and Quorate detects the engine.'
const CREDENTIALS_IN_TARGET_ERROR = usageError(
  'Passwords and tokens do not belong in the target, where other users can read them.',
  'Use --user with --password-file or QUORATE_PASSWORD, or --token-file.',
)

const CONTAINERS_HELP = ['  Containers', 'compose://PROJECT[/SERVICE], container://NAME']
export const ADDRESSES_HELP = `Addresses (list all members, with commas: some may not be discovered):\n${formatColumns([...ENGINES.map((engine) => [`  ${engine.name}`, describeAddressFormats(engine)]), CONTAINERS_HELP])}`

function unknownScheme({ scheme, hosts }: Address): Result<never, 'usage'> {
  const overHttp = /^https?$/.test(scheme)
    ? ENGINES.filter(({ greeting, addressOption }) => 'path' in greeting && !addressOption)
    : []
  const usual = overHttp.filter(({ defaultPort }) => hosts[0]?.endsWith(`:${String(defaultPort)}`))
  const suggestedAddresses = usual.map((engine) => addressOf(engine, hosts.join(','), scheme === 'https'))
  return usageError(
    `Quorate does not support ${scheme}:// addresses.`,
    suggestedAddresses.length > 0
      ? `Use ${suggestedAddresses.join(' or ')}`
      : `${DETECTION_HINT} It supports ${ENGINES.map(({ id }) => `${id}://`).join(', ')}.`,
  )
}

/** True for a client's setting, command or file, of which only the window reads the address. */
export const isClientSetting = (text: string): boolean =>
  /=\S*:\d|^\w+:\/\/|^curl /.test(text) || (/\.(properties|ya?ml|co?nf|env)$/.test(text) && existsSync(text))

/** Parses an engine address or a cluster name. */
export function parseTarget(
  text: string,
  options: TargetOptions,
  environmentPassword?: string,
): Result<ObserveTarget, 'usage'> {
  const address = parseAddress(text, ENGINES)
  if (address === null) {
    if (text.trim() === '') return usageError('The target is empty.', EXAMPLE)
    // As a name, it would be repeated in the error.
    if (/(password|token)=|:\/\/[^/]*:[^/]*@/i.test(text)) return CREDENTIALS_IN_TARGET_ERROR
    if (isClientSetting(text))
      return usageError('The target is not an address.', `${DETECTION_HINT} Or paste client settings in the window.`)
    const given = Object.keys(options)[0]
      ?.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
      .replace('password', 'password-file')
    return given === undefined
      ? ok({ kind: 'named', name: text.trim() })
      : usageError(`--${given} requires an address; ${text} is the name of a cluster.`, EXAMPLE)
  }
  if (/:./s.test(address.credentials ?? '') || address.parameters.some(([name]) => /pass|token/i.test(name)))
    return CREDENTIALS_IN_TARGET_ERROR
  const engine = ENGINES.find((each) => each === address.engine)
  if (engine === undefined) return unknownScheme(address)
  const addressDraft = draftFromAddress(engine, address)
  if (!addressDraft.ok) return addressDraft
  const { ignored, user } = addressDraft.value
  if (address.credentials !== null && (options.user ?? user) !== user)
    return usageError('The address and --user name different users.', 'Specify the user only once.')
  const { cert, via = address.via, sshConfig, kubeconfig, map, ...given } = options
  const invalidMapping = map?.find((each) => !v.safeParse(addressMappingSchema, each).success)
  if (invalidMapping !== undefined)
    return usageError(
      `--map ${invalidMapping} is not in ANNOUNCED=REACHABLE format.`,
      'For example: --map db2:5432=localhost:5433',
    )
  if (map && !takesAddressMap({ engine: engine.id, via: via ?? '' }))
    return usageError('--map applies only to direct connections and SSH hosts.', 'Omit --map.')
  if (via !== (address.via ?? via)) return usageError('The address already specifies a route.', 'Omit --via.')
  if (kubeconfig !== undefined && !usesKubeconfig({ engine: engine.id, via: via ?? '' }))
    return usageError(
      '--kubeconfig requires a Kubernetes context.',
      'Specify the context with --via k8s://CONTEXT/NAMESPACE.',
    )
  if (sshConfig !== undefined && via === undefined)
    return usageError('--ssh-config requires an SSH host.', 'Specify the host with --via HOST.')
  if (engine.addressOption !== undefined && (cert !== undefined || Object.keys(given).length > 0))
    return usageError(
      `${engine.name} takes its certificates and credentials from the kubeconfig.`,
      'Omit those options.',
    )
  const draft: TargetDraft = { ...addressDraft.value, ...given, ...(cert !== undefined && { certificate: cert }) }
  const built = targetOf(
    engine,
    (draft.user ?? draft.secondPassword) !== undefined && environmentPassword !== undefined
      ? { password: environmentPassword, ...draft }
      : draft,
    {
      ...(via !== undefined && { via }),
      ...(sshConfig !== undefined && { sshConfig }),
      ...(kubeconfig && { kubeconfig }),
      ...(map && { addressMap: [...map] }),
    },
  )
  if (!built.ok) return built
  const ifAsked =
    built.value.auth === null &&
    environmentPassword !== undefined &&
    (engine.addressOption ?? address.via) === undefined
      ? targetOfDraft({ password: environmentPassword }, engine.defaultUser).auth
      : null
  return ok({ kind: 'address', target: built.value, ...(ifAsked && { ifAsked }), ...(ignored && { ignored }) })
}

function targetOf(engine: Engine, draft: TargetDraft, route: Route): Result<Target, 'usage'> {
  const { ca, certificate, key, serverName, user, password } = draft
  const candidate = { ...targetOfDraft(draft, engine.defaultUser), ...route }
  if (candidate.tls === null && [ca, certificate, key, serverName].some((each) => each !== undefined)) {
    return usageError(
      `Certificates were specified, but the target is ${engine.id}:// without TLS.`,
      `Use ${targetAddressOf(engine, candidate, true)}`,
    )
  }
  if ((certificate === undefined) !== (key === undefined))
    return usageError('--cert and --key must be given together.', 'Specify both, or neither.')
  if (user !== undefined && password === undefined && engine.needsPassword === true)
    return usageError(`There is no password for ${user}.`, 'Specify --password-file FILE, or set QUORATE_PASSWORD.')
  if (draft.secondPassword !== undefined && engine.secondPassword === undefined)
    return usageError(`${engine.name} does not use a second password.`, 'Omit --second-password-file.')
  if ((draft.dbUser ?? draft.dbPassword) !== undefined && engine.takesDbAuth !== true) {
    return usageError(`${engine.name} does not use a database login.`, 'Use --user and --password-file.')
  }
  if (draft.dbPassword !== undefined && draft.dbUser === undefined) {
    return usageError('A database password requires a user.', 'Specify the user with --db-user NAME.')
  }
  if (password !== undefined && candidate.auth === null)
    return usageError('A password requires a user.', 'Specify the user with --user NAME.')
  const parsed = v.safeParse(targetSchema, candidate)
  if (parsed.success) return ok(parsed.output)
  const invalidEndpoint = candidate.endpoints.find((endpoint) => !v.safeParse(givenEndpointSchema, endpoint).success)
  return usageError(
    invalidEndpoint === undefined
      ? `The target is not valid: ${parsed.issues[0].message}.`
      : `${invalidEndpoint} is not ${isSocketFile(invalidEndpoint) ? 'the path of a socket file, of at most 107 bytes' : 'host:port'}.`,
    `For example: quorate observe ${exampleAddress(engine)}`,
  )
}

export interface TargetFlags
  extends SshFlags, Omit<TargetOptions, 'password' | 'secondPassword' | 'dbPassword' | 'sshConfig'> {
  readonly passwordFile?: string
  readonly tokenFile?: string
  readonly envPasswords?: true
  readonly daemon?: string
  readonly relay?: string
  readonly secondPasswordFile?: string
  readonly dbPasswordFile?: string
}

const SECOND_PASSWORDS = ENGINES.flatMap(({ name, secondPassword }) =>
  secondPassword === undefined ? [] : [`${name}: ${secondPassword.en.toLowerCase()}`],
).join('; ')
const WITH_DATABASES = ENGINES.flatMap(({ name, takesDbAuth }) => (takesDbAuth ? [name] : [])).join(', ')

export const withTargetOptions = (command: Command): Command =>
  command
    .option('--ca <file>', "the cluster's CA certificate (PEM)")
    .option('--cert <file>', 'client certificate (PEM)')
    .option('--key <file>', "the client certificate's private key (PEM)")
    .option('--server-name <name>', "the name to verify in the members' certificates, if it differs from the host name")
    .option('--user <name>', 'user to log in to the cluster as')
    .option('--password-file <file>', 'file containing the password; default: QUORATE_PASSWORD')
    .addOption(tokenFileOption())
    .option(
      '--second-password-file <file>',
      `file containing a second password that some members use (${SECOND_PASSWORDS})`,
    )
    .option(
      '--db-user <name>',
      `also query the databases that the members manage, logging in as this user (${WITH_DATABASES})`,
    )
    .option('--db-password-file <file>', "file containing the database user's password")
    .option(
      '--via <host>',
      'reach all members through this host from your SSH configuration, or through port-forward with k8s://CONTEXT/NAMESPACE; their addresses are resolved there',
    )
    .option('--env-passwords', 'with compose://: log in with the passwords configured in the containers')
    .option('--daemon <address>', 'with compose://: the Docker daemon; default: DOCKER_HOST, or the current context')
    .option(
      '--relay <image>',
      "with compose://: allow Quorate to start temporary relay containers from this local image to reach the members' ports",
    )
    .option(
      '--map <announced=reachable>',
      'connect to a member at a different address from the one it announces, as in db2:5432=localhost:5433; repeatable',
      (value: string, earlier: readonly string[] = []) => [...earlier, ...value.split(',')],
    )
    .addOption(kubeconfigOption())

function hasLonePassword(text: string): boolean {
  const address = parseAddress(text, ENGINES)
  return address?.engine?.hasLonePassword === true && /^[^:]+$/.test(address.credentials ?? '')
}

/**
 * Parses the target with its passwords. The password comes from a file or from QUORATE_PASSWORD, never from an
 * argument, which other users of the machine can see.
 */
export async function readTarget(
  text: string,
  options: TargetFlags,
  environment: NodeJS.ProcessEnv,
): Promise<Result<ObserveTarget, 'usage'>> {
  const { ca, cert, key, serverName, user, dbUser, via, secondPasswordFile, dbPasswordFile } = options
  if (options.envPasswords ?? options.daemon ?? options.relay)
    return usageError(
      '--env-passwords, --daemon and --relay apply only to containers.',
      'Use the format compose://PROJECT.',
    )
  if (hasLonePassword(text)) return CREDENTIALS_IN_TARGET_ERROR
  const { engine, via: implied = '' } = parseAddress(text, ENGINES) ?? {}
  const passwordFile = secretFileOf(engine, options)
  if (!passwordFile.ok) return passwordFile
  const read: (string | undefined)[] = []
  for (const file of [passwordFile.value, secondPasswordFile, dbPasswordFile]) {
    const password = await readPassword(file)
    if (!password.ok) return password
    read.push(password.value)
  }
  const given = {
    ca,
    cert,
    key,
    serverName,
    user,
    password: read[0],
    secondPassword: read[1],
    dbUser,
    dbPassword: read[2],
    via,
    map: options.map,
    sshConfig: sshOptions(options).sshConfig,
    ...kubeconfigOf({ engine: engine?.id ?? '', via: via ?? implied }, options.kubeconfig, environment),
  }
  const target = parseTarget(
    text,
    Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)),
    environmentSecret(engine, environment),
  )
  if (target.ok && target.value.kind === 'address' && target.value.ignored)
    processTerminal().printLine(`! These parts of the address were ignored: ${target.value.ignored.join(', ')}.`)
  return target
}
