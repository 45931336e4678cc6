/**
 * Parses patronictl.yaml and a member's configuration file. The former often names only the DCS, where each member
 * stores the address of its REST API.
 */
import * as v from 'valibot'
import { isScalar, isSeq, parseDocument, visit, type Document, type YAMLError } from 'yaml'
import { endpointSchema, type ConnectionErrorCode } from '#contract/engines'
import { errorText, fail, joined, lineAt, ok, t, TextError, textOf, type Result, type Text } from '#core/base'
import { parseAddress, withPort } from '../../attach/address'
import type { EngineDiscovery } from '../../attach/discovery'
import { HttpClient } from '../../connection/http-client'
import { MEMBERS_MAX, CONNECTION_TEST_TIMEOUT_MS } from '../../limits'
import { matchGroups, sourceTextAt, syntheticText, type ParsedSetting } from '../../attach/shell-parser'
import { loadTls } from '../../connection/tls'
import type { Tunnels } from '../../ports'
import { withTunnel } from '../../connection/tunnel'
import { DISCOVERY as POSTGRES } from '../postgres/discovery'

const SECTIONS = ['scope', 'ctl', 'restapi', 'dcs_api', 'etcd', 'etcd3']
const SECTION_LINE = new RegExp(`^\\s*(${SECTIONS.join('|')}):(\\s|$)`, 'm')
/** Stores in which members cannot be looked up. */
const OTHER_STORES = ['consul', 'zookeeper', 'exhibitor', 'kubernetes', 'raft']
const DCS_PORT = 2379
const DCS_HOSTS_MAX = 3
const MEMBER_ADDRESS_HINT = t`Or specify the address of one member’s REST API.`

/** Returns the first value that is set; list items are joined with commas. */
export function firstValue(file: Document, ...paths: readonly string[]): string | undefined {
  const nodes = paths.map((path) => file.getIn(path.split('.'), true))
  return nodes
    .map((node) =>
      (isSeq(node) ? node.items : [node])
        .flatMap((each) =>
          isScalar(each) && each.value !== null ? [(each.source ?? '').replace(/^[“‘](.*)[”’]$/, '$1')] : [],
        )
        .join(','),
    )
    .find(Boolean)
}

/** Returns null if the file names no DCS that can be read over HTTP. */
function dcsConfigOf(file: Document) {
  const section =
    ['etcd3', 'etcd'].find((each) => file.has(each)) ?? /^etcd3?(?=:)/.exec(firstValue(file, 'dcs_api') ?? '')?.[0]
  const option = (...names: string[]): string | undefined =>
    firstValue(file, ...names.map((name) => `${section ?? ''}.${name}`))
  const configured = section && (option('hosts', 'host', 'url', 'proxy') ?? firstValue(file, 'dcs_api'))
  if (configured === undefined) return null
  return {
    hosts: (parseAddress(configured, [])?.hosts ?? configured.split(','))
      .map((host) => withPort(host.trim(), option('port') ?? DCS_PORT))
      .slice(0, DCS_HOSTS_MAX),
    hasApiV2: !section?.endsWith('3'),
    tls:
      option('protocol') === 'https' || configured.startsWith('https:')
        ? {
            ca: option('cacert') ?? null,
            certificate: option('cert') ?? null,
            key: option('key') ?? null,
            serverName: null,
          }
        : null,
    auth:
      option('username') === undefined ? null : { user: option('username') ?? '', password: option('password') ?? '' },
  }
}

/** The parser's own messages quote the text, which may hold a password. */
function describeError(text: string, { code, pos }: YAMLError): Text {
  const tab = text.search(/^ *\t\s*?[^\s#]/m)
  if (tab >= 0)
    return t`YAML does not allow tabs for indentation (line ${lineAt(text, tab)}). Replace them with spaces.`
  return t`The text is not valid YAML, line ${lineAt(text, pos[0])}: ${code.toLowerCase().replaceAll('_', ' ')}.`
}

function readFile(text: string): ParsedSetting[] | null {
  const file = parseDocument(text)
  const [error] = file.errors
  if (!SECTIONS.some((each) => file.has(each)) && !(error && SECTION_LINE.test(text))) return null
  const secrets: ParsedSetting[] = []
  visit(file, {
    Pair: (_at, { key, value }) => {
      if (
        isScalar(key) &&
        /^(password|auth|token)$/.test(String(key.value)) &&
        isScalar(value) &&
        value.value !== null &&
        value.range
      )
        secrets.push(['secret', { text: '', at: [value.range[0], value.range[1] - 1] }])
    },
  })
  if (error) {
    // The damage may hide a secret from the parser.
    const lines = matchGroups(sourceTextAt(text), /\bauth:[ \t]+(\S.*)/).flat()
    return [['invalid', syntheticText(describeError(text, error))], ...lines.map((each) => ['secret', each] as const)]
  }
  const parsed = {
    name: firstValue(file, 'scope'),
    host: firstValue(file, 'restapi.connect_address', 'restapi.listen')?.replace(
      /^(0\.0\.0\.0|\*|\[::\]):/,
      '127.0.0.1:',
    ),
    store: dcsConfigOf(file)?.hosts.join(', '),
    tls: firstValue(file, 'restapi.certfile'),
    insecure: firstValue(file, 'ctl.insecure'),
    ca: firstValue(file, 'ctl.cacert', 'restapi.cafile'),
    certificate: firstValue(file, 'ctl.certfile'),
    key: firstValue(file, 'ctl.keyfile'),
  }
  return [
    ...Object.entries(parsed).flatMap(([name, value]): ParsedSetting[] =>
      value === undefined ? [] : [[name, syntheticText(value)]],
    ),
    ...OTHER_STORES.filter((each) => parsed.host === undefined && file.has(each)).map((each): ParsedSetting => [
      'ignored',
      syntheticText(each),
    ]),
    ...secrets,
  ]
}

const values = v.optional(v.array(v.object({ value: v.string() })), [])
const jsonOf = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.pipe(v.string(), v.parseJson(), v.object(entries))
const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** Returns the values of all DCS keys under a prefix. */
async function readPrefix(
  http: HttpClient,
  { hasApiV2, auth }: NonNullable<ReturnType<typeof dcsConfigOf>>,
  prefix: string,
): Promise<string[]> {
  const read = async (path: string, body?: object, token?: string): Promise<string> => {
    const { status, text } = await http.get(
      path,
      CONNECTION_TEST_TIMEOUT_MS,
      body && { body: JSON.stringify(body), headers: token === undefined ? {} : { authorization: token } },
    )
    if (status !== 200) throw new TextError(t`it responds with status ${status}`)
    return text
  }
  if (hasApiV2)
    return v
      .parse(jsonOf({ node: v.object({ nodes: values }) }), await read(`/v2/keys${encodeURI(prefix)}`))
      .node.nodes.map(({ value }) => value)
  const token =
    auth === null
      ? undefined
      : v.parse(
          jsonOf({ token: v.string() }),
          await read('/v3/auth/authenticate', { name: auth.user, password: auth.password }),
        ).token
  // "0" is the character after "/".
  const { kvs } = v.parse(
    jsonOf({ kvs: values }),
    await read(
      '/v3/kv/range',
      { key: base64(`${prefix}/`), range_end: base64(`${prefix}0`), limit: MEMBERS_MAX },
      token,
    ),
  )
  return kvs.map(({ value }) => Buffer.from(value, 'base64').toString())
}

async function locate(
  text: string,
  tunnels: Tunnels | null,
  mayReadFiles = true,
): Promise<Result<readonly string[], ConnectionErrorCode>> {
  const file = parseDocument(text)
  const [dcs, scope] = [dcsConfigOf(file), firstValue(file, 'scope')]
  if (dcs === null || scope === undefined)
    return fail(
      'unreachable',
      t`The file does not specify a cluster name.`,
      joined(t`Add a line "scope: NAME".`, MEMBER_ADDRESS_HINT),
    )
  if (!mayReadFiles && (dcs.tls?.ca ?? dcs.tls?.certificate ?? dcs.tls?.key ?? null) !== null)
    return fail(
      'bad-certificate',
      t`A signed-in user cannot refer to certificate files on the server.`,
      MEMBER_ADDRESS_HINT,
    )
  const tls = await loadTls(dcs.tls, Date.now())
  const ready = tls.ok ? await tunnels?.connectHost() : tls
  if (ready?.ok === false) return ready
  const prefix = `/${firstValue(file, 'namespace') ?? 'service'}/${scope}/members`.replace(/\/+/g, '/')
  let reason: Text = t`its address is not host:port`
  for (const host of dcs.hosts.filter((each) => v.is(endpointSchema, each))) {
    const found = await withTunnel(tunnels, host, (tunnel) => {
      const http = new HttpClient(
        host,
        { tls: tls.ok ? tls.value : null, tunnel },
        {
          auth: dcs.hasApiV2 ? dcs.auth : null,
          reads: /^(GET \/v2\/keys\/|POST \/v3\/(auth\/authenticate|kv\/range)$)/,
        },
      )
      return readPrefix(http, dcs, prefix)
        .catch((error: unknown) =>
          v.isValiError(error)
            ? t`its response cannot be read`
            : tunnel?.failure
              ? textOf(tunnel.failure, 'message')
              : errorText(error),
        )
        .finally(() => {
          http.close()
        })
    })
    if (!Array.isArray(found)) reason = found
    else {
      const endpoints = found
        .map((each) => v.safeParse(jsonOf({ api_url: v.string() }), each))
        .flatMap(({ success, output }) => (success ? (parseAddress(output.api_url, [])?.hosts ?? []) : []))
      const usable = endpoints.filter((each) => v.is(endpointSchema, each)).slice(0, MEMBERS_MAX)
      return usable.length > 0
        ? ok(usable)
        : fail(
            'unreachable',
            t`The store at ${host} has no members in ${prefix}.`,
            joined(t`Check the scope and namespace settings.`, MEMBER_ADDRESS_HINT),
          )
    }
  }
  return fail(
    'unreachable',
    t`The store at ${dcs.hosts.join(', ')} could not be read: ${reason}.`,
    joined(t`Check the store’s address and credentials in the configuration that you provided.`, MEMBER_ADDRESS_HINT),
  )
}

export const DISCOVERY: EngineDiscovery = {
  image: {
    logins: [{ user: 'admin', userVariables: ['PATRONI_RESTAPI_USERNAME'], passwords: ['PATRONI_RESTAPI_PASSWORD'] }],
    dbLogins: [
      {
        user: 'postgres',
        userVariables: ['PATRONI_SUPERUSER_USERNAME', 'PGUSER_SUPERUSER'],
        passwords: ['PATRONI_SUPERUSER_PASSWORD', 'PGPASSWORD_SUPERUSER'],
      },
    ],
    ports: (environment) => environment.get('PATRONI_RESTAPI_LISTEN')?.match(/\d+$/)?.map(Number),
  },
  traces: {
    programs: ['patroni', 'python*'],
    command: /[/ ]patroni(\.py)?( |$)/,
    files: ['/etc/patroni/*.yml', '/etc/patroni/*.yaml', '/etc/patroni.yml'],
    port: /^\s*"?listen"?:\s*\S*:(\d+)/,
    layout: {
      units: /patroni/,
      dataDir: /^\s*"?data_dir"?:\s*["']?([^\s"']+)/,
      logDir: /^\s+"?dir"?:\s*["']?([^\s"']+)/,
      server: POSTGRES.traces,
      serverMark: / --cluster_name=/,
    },
  },
  readFile,
  locate,
}
