import type { EngineDiscovery } from '../../attach/discovery'
import {
  joinSources,
  matchGroups,
  parseShellCommands,
  settingsFromInvocation,
  sourceTextAt,
  syntheticText,
  type CliTool,
  type ParsedSetting,
  type SourceText,
} from '../../attach/shell-parser'

const VARIABLES = {
  address: 'URL HOST HOSTS ENDPOINT',
  user: 'USER USERNAME',
  password: 'PASSWORD INITIAL_ADMIN_PASSWORD API_KEY',
}

const tableOf = (names: Readonly<Record<string, string>>, prefixes = ['']): Record<string, string> =>
  Object.fromEntries(
    Object.entries(names).flatMap(([setting, list]) =>
      list.split(' ').flatMap((name) => prefixes.map((prefix) => [prefix + name, setting])),
    ),
  )

const CURL: CliTool = {
  programs: ['curl'],
  flags: tableOf({
    credentials: '-u --user',
    header: '-H --header',
    ca: '--cacert',
    certificate: '-E --cert',
    key: '--key',
    unused: '-X --request -d --data --data-binary -o --output -m --max-time',
  }),
  switches: tableOf({ insecure: '-k --insecure' }),
  operands: ['address'],
  variables: {},
}
const REST_API = /:92\d\d\b|\/_(cluster|cat|nodes|search)\b|\bApiKey /

function readCurl(text: string): readonly ParsedSetting[] | null {
  // As in `-sku admin`.
  const unbundled = (word: SourceText): SourceText[] =>
    /^-[sSkvifL]+[uHX]?$/.test(word.text) ? [...word.text.slice(1)].map((flag) => syntheticText(`-${flag}`)) : [word]
  const commands = REST_API.test(text) ? parseShellCommands(text).map((words) => words.flatMap(unbundled)) : []
  return (
    settingsFromInvocation(CURL, commands, text)?.flatMap(([name, value]): ParsedSetting[] => {
      if (name === 'address') return [[name, matchGroups(value, /^((?:\w+:\/\/)?(?:[^?]*@)?[^/?]*)/)[0]?.[0] ?? value]]
      if (name !== 'header') return [[name, value]]
      const [scheme, secret] = matchGroups(value, /^authorization: *(\w+) +(\S+)/i)[0] ?? []
      if (secret === undefined) return []
      if (scheme?.text.toLowerCase() !== 'basic') return [['password', secret]]
      return [
        ['credentials', syntheticText(String(Buffer.from(secret.text, 'base64')))],
        ['secret', secret],
      ]
    }) ?? null
  )
}

const FILE_KEYS = new Map(
  Object.entries(
    tableOf({
      address: 'hosts uris url',
      user: 'username user',
      password: 'password api_key serviceAccountToken',
      ca: 'certificateAuthorities certificate_authorities ssl_certificate_authorities cacert',
      insecure: 'verificationMode verification_mode ssl_verification_mode',
      certificate: 'certificate',
      key: 'key',
    }),
  ),
)
/** A key with the product's name, its value, and the lines that are indented below it. */
const SECTION =
  /^(([ \t]*)[\w.]{0,40}(?:opensearch|elasticsearch)(?:\.[\w.]+)? *[:={](?!\/\/).*(?:\r?\n(?:\2[ \t-].*|(?=\r?\n)))*)/m
const ENTRY = /^[ \t]*(?:[\w.]+\.)?(\w+) *(?:=>|[:=]) *(\[[^\]]*\]|(?:\s+- .*)+|.*)/m

/** Reads the client settings of Dashboards, Kibana, Beats, Logstash and Spring. */
function readClientFile(text: string): readonly ParsedSetting[] | null {
  const settings = matchGroups(sourceTextAt(text), SECTION)
    .flatMap(([section]) => (section ? matchGroups(section, ENTRY) : []))
    .flatMap(([key, value]): ParsedSetting[] => {
      const name = FILE_KEYS.get(key?.text ?? '')
      if (name === undefined || value === undefined) return []
      const pattern = name === 'password' ? /^(?:"(.*?)"|'(.*?)'|(\S+))/ : /#.*|"(.*?)"|'(.*?)'|([^\s,[\]-][^\s,\]]*)/
      const items = matchGroups(value, pattern)
        .flat()
        .filter((each) => each.text !== '')
      if (value.text.includes('${')) return [['ignored', syntheticText(name)]]
      if (name === 'insecure') return [[name, syntheticText(String(items[0]?.text === 'none'))]]
      return [[name, joinSources(name === 'address' ? items : items.slice(0, 1))]]
    })
  return settings.some(([name]) => name === 'address') ? settings : null
}

/** Reads a node's own configuration. Its seed hosts have the transport port. */
function readNodeFile(text: string): readonly ParsedSetting[] | null {
  if (!/^(discovery\.(seed_hosts|type)|cluster\.initial_\w+_nodes|network\.host):/m.test(text)) return null
  const valueOf = (key: string): string => new RegExp(`^${key}:[\\s"'[-]*([\\w.-]+)`, 'm').exec(text)?.[1] ?? ''
  const hosts = ['http.publish_host', 'network.publish_host', 'http.host', 'network.host', 'discovery.seed_hosts']
  return Object.entries({
    host: hosts.map(valueOf).find((host) => !/^(_|0\b|$)/.test(host)) ?? '127.0.0.1',
    port: valueOf('http.port').replace(/-.*/, ''),
    name: valueOf('cluster.name'),
    tls: valueOf(String.raw`(?:plugins.security.ssl.http|xpack.security.http.ssl)(?:\.|:\s+)enabled`),
  }).map(([name, value]) => [name, syntheticText(value)])
}

/** A variable may hold a JSON list, and a URL without a port has that of its scheme. */
function expandSetting([name, value]: ParsedSetting): ParsedSetting[] {
  if (name !== 'address') return [[name, value]]
  const list = value.text.startsWith('["') ? joinSources(matchGroups(value, /"(.*?)"/).flat()) : value
  const port = /^https:/.test(list.text) ? '443' : /^http:/.test(list.text) ? '80' : ''
  return [
    [name, list],
    ['port', syntheticText(port)],
  ]
}

export const DISCOVERY: EngineDiscovery = {
  image: {
    logins: [
      { user: 'admin', passwords: ['OPENSEARCH_INITIAL_ADMIN_PASSWORD', 'OPENSEARCH_PASSWORD'] },
      { user: 'elastic', passwords: ['ELASTIC_PASSWORD', 'ELASTICSEARCH_PASSWORD'] },
    ],
  },
  traces: {
    programs: ['java'],
    command: /-D(opensearch|es)\.networkaddress|-Dopensearch\.path\.home|\.bootstrap\.(OpenSearch|Elasticsearch)\b/,
    files: ['/etc/opensearch/opensearch.yml', '/etc/elasticsearch/elasticsearch.yml'],
    port: /(?:^|-E ?)http\.port\s*[:=]\s*["']?(\d+)/,
    layout: {
      units: /(opensearch|elasticsearch)(?![-_](dashboards|exporter|performance))/,
      dataFile: /^(.+?)(?:\/nodes\/\d+)?\/node\.lock$/,
      // The JSON log repeats the plain one, and the slow logs quote documents.
      mainLogs: /(?<!_deprecation|_slowlog|_detailslog|_querylog)\.log$/,
    },
  },
  tool: {
    programs: [],
    flags: {},
    variables: tableOf(VARIABLES, ['OPENSEARCH_', 'ELASTICSEARCH_', 'ELASTIC_', 'ES_']),
  },
  expandSetting,
  readFile: (text) => readCurl(text) ?? readClientFile(text) ?? readNodeFile(text),
}
