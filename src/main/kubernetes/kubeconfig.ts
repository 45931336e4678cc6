/** Reads kubeconfig files by the rules of kubectl, and the service account of a pod. Runs nothing. */
import { homedir } from 'node:os'
import path from 'node:path'
import * as v from 'valibot'
import { bracketed, bySurface, fail, joined, ok, present, t, textOf, type Result, type Text } from '#core/base'
import { readTextFile } from '../text-file'
import { parseProxy } from '../outgoing'

const FILE_OPTIONS = { bytesMax: 8 * 1024 * 1024, isRegular: true } as const
const CONTEXTS_NAMED_MAX = 10
const SERVICE_ACCOUNT_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount'
/** The context of a pod's service account. */
export const IN_CLUSTER = 'in-cluster'

const text = v.nullish(v.string(), '')
const list = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.array(item), [])
const clusterSchema = v.object({
  server: text,
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': v.nullish(v.boolean(), false),
  'tls-server-name': text,
  'proxy-url': text,
  extensions: list(v.object({ name: text, extension: v.nullish(v.unknown()) })),
})
const execSchema = v.object({
  apiVersion: v.string(),
  command: v.pipe(v.string(), v.nonEmpty()),
  args: list(v.string()),
  env: list(v.object({ name: v.string(), value: text })),
  installHint: text,
  interactiveMode: text,
  provideClusterInfo: v.nullish(v.boolean(), false),
})
const userSchema = v.object({
  'client-certificate': text,
  'client-certificate-data': text,
  'client-key': text,
  'client-key-data': text,
  token: text,
  tokenFile: text,
  username: text,
  password: text,
  as: text,
  'as-uid': text,
  'as-groups': list(v.string()),
  exec: v.nullish(execSchema),
  'auth-provider': v.nullish(v.object({ name: text, config: v.nullish(v.object({ 'id-token': text })) })),
})
const fileSchema = v.object({
  'current-context': text,
  clusters: list(v.object({ name: v.string(), cluster: v.nullish(clusterSchema, {}) })),
  users: list(v.object({ name: v.string(), user: v.nullish(userSchema, {}) })),
  contexts: list(
    v.object({ name: v.string(), context: v.nullish(v.object({ cluster: text, user: text, namespace: text }), {}) }),
  ),
})

type ConfigFile = v.InferOutput<typeof fileSchema> & {
  readonly file: string
  /** The 1-based line of a user's exec plug-in. */
  readonly execLineOf: (userIndex: number) => number
}
type Read<Value> = Result<Value, 'bad-kubeconfig'>

export interface ExecPlugin extends v.InferOutput<typeof execSchema> {
  readonly file: string
  readonly line: number
}

/** A context with the content of the files that it names. An empty text is an omitted setting. */
export interface Context {
  readonly name: string
  readonly namespace: string
  readonly server: URL
  readonly ca: string
  readonly serverName: string
  readonly isVerified: boolean
  readonly proxy: URL | null
  readonly certificate: string
  readonly key: string
  /** The HTTP headers that authenticate and impersonate. */
  readonly headers: Readonly<Record<string, string | string[]>>
  readonly exec: ExecPlugin | null
  /** The cluster's settings for an exec plug-in. */
  readonly execConfig: unknown
}

export interface Kubeconfig {
  /** The paths that were tried. */
  readonly paths: readonly string[]
  readonly files: readonly ConfigFile[]
  readonly contexts: readonly string[]
  /** Empty if none is set. */
  readonly current: string
}

const invalid = (message: Text, hint: Text = t`Correct the kubeconfig. To inspect it, run \`kubectl config view\`.`) =>
  fail('bad-kubeconfig', message, hint)

/** Returns null for a missing file. No message quotes the content, which holds secrets. */
async function readConfigFile(file: string): Promise<Read<ConfigFile | null>> {
  const read = await readTextFile(file, { ...FILE_OPTIONS, name: t`The kubeconfig ${file}` })
  if (!read.ok) return read.error.code === 'not-found' ? ok(null) : invalid(textOf(read.error, 'message'))
  const { value: content, problems, lines, offsetOf } = await (await import('../text-file/yaml')).readYaml(read.value)
  if (content === undefined) {
    const problem = problems.find(({ isWarning }) => !isWarning) ?? problems[0]
    const cause = problem?.code === 'REFUSED' ? problem.message : undefined
    return invalid(
      joined(t`The kubeconfig ${file} is not valid YAML at line ${lines.linePos(problem?.offset ?? 0).line}.`, cause),
    )
  }
  const parsed = v.safeParse(fileSchema, content ?? {}, { abortEarly: true })
  if (!parsed.success)
    return invalid(
      t`The kubeconfig ${file} has an invalid value at ${v.getDotPath(parsed.issues[0]) ?? t`the top level`}.`,
    )
  const execLineOf = (userIndex: number): number => lines.linePos(offsetOf(['users', userIndex, 'user', 'exec'])).line
  return ok({ ...parsed.output, file, execLineOf })
}

/** Where this process finds its defaults. */
export interface Machine {
  readonly environment: NodeJS.ProcessEnv
  readonly home: string
  readonly serviceAccountDirectory: string
}

export const thisMachine = (): Machine => ({
  environment: process.env,
  home: homedir(),
  serviceAccountDirectory: SERVICE_ACCOUNT_DIRECTORY,
})

/** Describes the service account as a kubeconfig; null outside a pod. */
async function serviceAccountFile({ environment, serviceAccountDirectory }: Machine): Promise<ConfigFile | null> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = environment
  if (!host || !port) return null
  const file = path.join(serviceAccountDirectory, 'namespace')
  const namespace = await readTextFile(file, FILE_OPTIONS)
  const [name, server] = [IN_CLUSTER, `https://${bracketed(host)}:${port}`]
  const content = v.parse(fileSchema, {
    'current-context': name,
    clusters: [{ name, cluster: { server, 'certificate-authority': 'ca.crt' } }],
    users: [{ name, user: { tokenFile: 'token' } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace: namespace.ok ? namespace.value.trim() : '' } }],
  })
  return { ...content, file, execLineOf: () => 1 }
}

/**
 * Reads a list of files, separated as in KUBECONFIG. Null means that variable, or else ~/.kube/config, followed by the
 * service account. Missing files are skipped, and the first definition of each name counts.
 */
export async function readKubeconfig(given: string | null, machine: Machine): Promise<Read<Kubeconfig>> {
  const listed = given ?? (machine.environment['KUBECONFIG'] || path.join(machine.home, '.kube', 'config'))
  const paths = [...new Set(listed.split(path.delimiter).flatMap((each) => (each ? [path.resolve(each)] : [])))]
  const files: ConfigFile[] = []
  for (const file of paths) {
    const read = await readConfigFile(file)
    if (!read.ok) return read
    if (read.value) files.push(read.value)
  }
  const account = given === null ? await serviceAccountFile(machine) : null
  if (account) files.push(account)
  return ok({
    paths,
    files,
    contexts: [...new Set(files.flatMap(({ contexts }) => contexts.map(({ name }) => name)))],
    current: files.map((each) => each['current-context']).find(Boolean) ?? '',
  })
}

export function unknownContext(name: string, { paths, files, contexts }: Kubeconfig): Read<never> {
  if (files.length === 0)
    return invalid(
      t`There is no kubeconfig at ${paths.join(' or ')}.`,
      bySurface(
        'Name the file with --kubeconfig or KUBECONFIG. In the window, enter it under Kubeconfig.',
        t`Enter the file’s path under Kubeconfig.`,
      ),
    )
  const more = contexts.length > CONTEXTS_NAMED_MAX ? ', …' : ''
  return invalid(
    name === '' ? t`The kubeconfig has no current context.` : t`The kubeconfig has no context named ${name}.`,
    contexts.length === 0
      ? t`Add a context with kubectl.`
      : t`Specify one of ${contexts.slice(0, CONTEXTS_NAMED_MAX).join(', ')}${more}.`,
  )
}

function findEntry<Entry extends { readonly name: string }>(
  { files }: Kubeconfig,
  entriesOf: (file: ConfigFile) => readonly Entry[],
  name: string,
): { readonly entry: Entry; readonly index: number; readonly source: ConfigFile } | null {
  for (const source of files) {
    const index = entriesOf(source).findIndex((each) => each.name === name)
    if (index >= 0) return { entry: present(entriesOf(source)[index], 'it was just found'), index, source }
  }
  return null
}

/** Inline data takes precedence. A path is relative to the kubeconfig that names it. */
async function readSetting(what: Text, base64: string, file: string, configFile: string): Promise<Read<string>> {
  if (base64 !== '' || file === '') return ok(Buffer.from(base64, 'base64').toString())
  const full = path.resolve(path.dirname(configFile), file)
  const read = await readTextFile(full, { ...FILE_OPTIONS, name: t.context('file')`The ${what} ${full}` })
  return read.ok
    ? read
    : invalid(textOf(read.error, 'message'), t`Check that the file exists, and that this user can read it.`)
}

function parseUrl(given: string): URL | null {
  const full = given.includes('://') ? given : `https://${given}`
  const url = URL.canParse(full) ? new URL(full) : null
  return url?.protocol === 'https:' || url?.protocol === 'http:' ? url : null
}

function headersOf(user: v.InferOutput<typeof userSchema>, token: string): Context['headers'] {
  const basic = user.username && `Basic ${Buffer.from(`${user.username}:${user.password}`).toString('base64')}`
  const all = {
    authorization: token ? `Bearer ${token}` : basic,
    'impersonate-user': user.as,
    'impersonate-uid': user['as-uid'],
    'impersonate-group': user['as-groups'],
  }
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value.length > 0))
}

/** Resolves a context, by default the current one. */
export async function resolveContext(config: Kubeconfig, given: string): Promise<Read<Context>> {
  const name = given || config.current
  const context = findEntry(config, (file) => file.contexts, name)?.entry.context
  if (context === undefined) return unknownContext(name, config)
  const clusterEntry = findEntry(config, (file) => file.clusters, context.cluster)
  const userEntry = findEntry(config, (file) => file.users, context.user)
  if (clusterEntry === null) return invalid(t`Context ${name} refers to a cluster that is not in the kubeconfig.`)
  if (userEntry === null && context.user !== '')
    return invalid(t`Context ${name} refers to a user that is not in the kubeconfig.`)
  const [{ cluster }, user] = [clusterEntry.entry, userEntry?.entry.user ?? v.parse(userSchema, {})]
  const [server, proxy] = [parseUrl(cluster.server), parseProxy(cluster['proxy-url'], 'https')]
  if (server === null) return invalid(t`The server of context ${name} is not an https:// address.`)
  if (proxy === null && cluster['proxy-url'] !== '')
    return invalid(
      t`The proxy-url of context ${name} is not supported.`,
      t`Use an http://, https:// or socks5:// proxy.`,
    )
  const provider = user['auth-provider']
  if (provider && !provider.config?.['id-token'])
    return invalid(t`Context ${name} logs in with auth-provider, which is not supported.`, t`Use an exec plug-in.`)
  const userFile = userEntry?.source.file ?? ''
  const settings = await Promise.all([
    readSetting(
      t`certificate authority`,
      cluster['certificate-authority-data'],
      cluster['certificate-authority'],
      clusterEntry.source.file,
    ),
    readSetting(t`client certificate`, user['client-certificate-data'], user['client-certificate'], userFile),
    readSetting(t`client key`, user['client-key-data'], user['client-key'], userFile),
    readSetting(t`token file`, '', user.tokenFile, userFile),
  ])
  const failed = settings.find((each) => !each.ok)
  if (failed?.ok === false) return failed
  const [ca = '', certificate = '', key = '', fileToken = ''] = settings.map((each) => (each.ok ? each.value : ''))
  const headers = headersOf(user, (fileToken || user.token || provider?.config?.['id-token'] || '').trim())
  if (!/^[ -~]*$/.test(Object.values(headers).join('')))
    return invalid(t`The token or user of context ${name} contains characters that HTTP does not allow.`)
  // As in kubectl, static credentials take precedence over a plug-in.
  const exec = headers['authorization'] === undefined && certificate === '' ? user.exec : null
  return ok({
    name,
    namespace: context.namespace || 'default',
    server,
    ca,
    serverName: cluster['tls-server-name'],
    isVerified: !cluster['insecure-skip-tls-verify'],
    proxy,
    certificate,
    key,
    headers,
    exec: exec && userEntry ? { ...exec, file: userFile, line: userEntry.source.execLineOf(userEntry.index) } : null,
    execConfig: cluster.extensions.find((each) => each.name === 'client.authentication.k8s.io/exec')?.extension,
  })
}
