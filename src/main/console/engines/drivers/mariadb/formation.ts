/** What a Galera node declares about its place in a cluster. Other servers declare nothing. */
import * as v from 'valibot'
import { parseAddress, type AdvertisedPort, type Declaration } from '#core/formation'
import type { DeclarationSource, Formation, Launched } from '../../formation'
import type { SqlControl } from '../mysql-family/operations/control'
import { readOptions, type Run } from '../mysql-family/operations/start-options'
import { FIELDS } from '../mysql-family/responses'

const DEFAULTS = { port: 4567, transferPort: 4444, name: 'my_wsrep_cluster' }
/** `wsrep_sst_auth` holds a password, so no pattern stands for all of `wsrep_`. */
const NAMES = [
  'wsrep_on',
  'wsrep_cluster_name',
  'wsrep_cluster_address',
  'wsrep_node_address',
  'wsrep_provider_options',
  'wsrep_sst_method',
  'wsrep_sst_receive_address',
]
/** These decide which option files a server reads. */
const LAUNCH = ['defaults_file', 'defaults_extra_file', 'defaults_group_suffix']
const VARIABLES = ['HOME', 'PWD', 'MYSQL_HOME', 'MARIADB_HOME', 'MYSQL_GROUP_SUFFIX', 'MARIADB_GROUP_SUFFIX']
const GROUPS = ['mysqld', 'server', 'galera', 'mariadb', 'mariadbd']
const END = 'all read'

type Settings = ReadonlyMap<string, string>

const rowsSchema = v.array(v.object({ Variable_name: FIELDS.text, Value: v.nullable(FIELDS.text) }))

async function askServer(control: SqlControl): Promise<Settings> {
  const rows = await control.read(`SHOW GLOBAL VARIABLES WHERE Variable_name IN ('${NAMES.join("', '")}')`)
  return new Map(v.parse(rowsSchema, rows).map((row) => [row.Variable_name, row.Value ?? '']))
}

const patternOf = (names: readonly string[]): string => `(loose_)?(${names.join('|')})`.replaceAll('_', '[_-]')

/** `Launched` has no options without a value, such as `--no-defaults`, so a running server's are read again. */
async function readArguments(run: Run, { isRunning, options, files: [file] }: Launched): Promise<string[]> {
  const wanted = patternOf([...NAMES, ...LAUNCH, 'no_defaults'])
  if (isRunning) return run(String.raw`tr '\0' '\n' </proc/$pid/cmdline | sed -nE '/^--${wanted}(=|$)/p'`)
  const args = Array.from(options, ([name, value]) => `--${name}=${value}`)
  return file && !args.some((each) => each.startsWith('--defaults')) ? [`--defaults-file=${file.path}`, ...args] : args
}

/** Rejects unless every option file was read. */
async function readHost({ onHost }: DeclarationSource, launched: Launched): Promise<Settings> {
  const run: Run = async (script) => {
    const output = await onHost(`try() { for last; do :; done; as_reader "$last" "$@" 2>/dev/null; }
${script} && echo ${END}`)
    const lines = output?.trim().split('\n') ?? []
    if (lines.pop() !== END) throw new Error('An option file cannot be read.')
    return lines
  }
  const [args, environment] = [await readArguments(run, launched), Object.fromEntries(launched.environment ?? [])]
  const options = await readOptions(run, { program: '', args, environment, groups: GROUPS }, patternOf(NAMES))
  return new Map(Array.from(options, ([name, { value }]) => [name, value]))
}

function portsOf(settings: Settings): AdvertisedPort[] {
  const provider = (name: string): string =>
    new RegExp(`(?:^|;)\\s*${name}\\s*=([^;]*)`).exec(settings.get('wsrep_provider_options') ?? '')?.[1] ?? ''
  const basePort = Number(provider('base_port')) || DEFAULTS.port
  const node = parseAddress(settings.get('wsrep_node_address') ?? '', basePort)
  const port = parseAddress(provider('gmcast.listen_addr'), node?.port ?? basePort)?.port ?? node?.port ?? basePort
  const host = node?.host ?? null
  const transfer = (setting: string, given: string, usualPort: number): AdvertisedPort => {
    const address = parseAddress(given.replace(/^auto$/i, ''), usualPort)
    const decisive = address ? setting : 'wsrep_node_address'
    return { purpose: 'transfer', host, port: usualPort, ...address, setting: decisive, listenSetting: decisive }
  }
  const snapshot = 'wsrep_sst_receive_address'
  return [
    { purpose: 'peer', host, port, setting: 'wsrep_node_address', listenSetting: 'gmcast.listen_addr' },
    // A dump goes to the client port.
    ...(settings.get('wsrep_sst_method') === 'mysqldump'
      ? []
      : [transfer(snapshot, settings.get(snapshot) ?? '', DEFAULTS.transferPort)]),
    transfer('ist.recv_addr', provider('ist.recv_addr'), port + 1),
  ]
}

export function declarationOf(settings: Settings): Declaration | null {
  const [, seeds] = /^gcomm:\/\/([^?]*)/.exec(settings.get('wsrep_cluster_address') ?? '') ?? []
  if (seeds === undefined || /^(0|off|false)$/i.test(settings.get('wsrep_on') ?? '')) return null
  const entries = seeds.split(',').flatMap((each) => parseAddress(each, DEFAULTS.port) ?? [])
  return {
    ports: portsOf(settings),
    ...(entries.length > 0 && { peers: { setting: 'wsrep_cluster_address', purpose: 'peer', entries } }),
    identity: [{ setting: 'wsrep_cluster_name', value: settings.get('wsrep_cluster_name') ?? DEFAULTS.name }],
  }
}

export const FORMATION: Formation = {
  settings: [...NAMES.flatMap((name) => [name, `loose_${name}`]), ...LAUNCH, ...VARIABLES],
  isOutside: ({ extras }) => extras['wsrep_ready'] === false,
  async declare(source) {
    const told = await source.inspect(askServer).catch(() => null)
    const settings = told ?? (source.launched && (await readHost(source, source.launched)))
    return settings && declarationOf(settings)
  },
  rejections: [
    {
      refusal: 'identity',
      pattern: /handshake with \S+ \w+:\/\/(?<peer>\S+) failed: 'invalid group'/,
      isLoggedByJoiner: true,
      setting: 'wsrep_cluster_name',
    },
  ],
}
