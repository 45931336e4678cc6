/**
 * Reads patronictl.yaml and a member's own file. The first often names only the store, in which each member keeps the
 * address of its REST API.
 */
import * as v from 'valibot'
import { isScalar, isSeq, parseDocument, visit, type Document } from 'yaml'
import { endpointSchema, type ReachCode } from '../../../../contract/engines'
import { fail, ok, type Result } from '../../../../core/base'
import { splitAddress, withPort } from '../address'
import type { AtHand } from '../at-hand'
import { PageReader } from '../http'
import { MEMBERS_MAX, PROBE_TIMEOUT_MS } from '../limits'
import { unwritten, type Setting } from '../pasted'
import { loadTls } from '../pem'
import type { Tunnels } from '../ports'
import { throughTunnel } from '../through'

const SECTIONS = ['scope', 'ctl', 'restapi', 'dcs_api', 'etcd', 'etcd3']
const STORE_PORT = 2379
const STORE_HOSTS_MAX = 3
const GIVE_ONE = 'Or give the address of one member’s REST API.'

/** The first value that is there; the items of a list are joined by commas. */
function valueIn(file: Document, ...paths: readonly string[]): string | undefined {
  const nodes = paths.map((path) => file.getIn(path.split('.'), true))
  return nodes
    .map((node) =>
      (isSeq(node) ? node.items : [node])
        .flatMap((each) => (isScalar(each) && each.value !== null ? [each.source ?? ''] : []))
        .join(','),
    )
    .find(Boolean)
}

/** Null if the file names no store that can be read over HTTP. */
function storeIn(file: Document) {
  const section =
    ['etcd3', 'etcd'].find((each) => file.has(each)) ?? /^etcd3?(?=:)/.exec(valueIn(file, 'dcs_api') ?? '')?.[0]
  const of = (...names: string[]): string | undefined =>
    valueIn(file, ...names.map((name) => `${section ?? ''}.${name}`))
  const written = section && (of('hosts', 'host', 'url', 'proxy') ?? valueIn(file, 'dcs_api'))
  if (written === undefined) return null
  return {
    hosts: (splitAddress(written, [])?.hosts ?? written.split(','))
      .map((host) => withPort(host.trim(), of('port') ?? STORE_PORT))
      .slice(0, STORE_HOSTS_MAX),
    hasApiV2: !section?.endsWith('3'),
    tls:
      of('protocol') === 'https' || written.startsWith('https:')
        ? { ca: of('cacert') ?? null, certificate: of('cert') ?? null, key: of('key') ?? null, serverName: null }
        : null,
    auth: of('username') === undefined ? null : { user: of('username') ?? '', password: of('password') ?? '' },
  }
}

function readFile(text: string): Setting[] | null {
  const file = parseDocument(text)
  if (!SECTIONS.some((each) => file.has(each))) return null
  const secrets: Setting[] = []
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
  const said = {
    name: valueIn(file, 'scope'),
    host: valueIn(file, 'restapi.connect_address', 'restapi.listen')?.replace(/^(0\.0\.0\.0|\*|\[::\]):/, '127.0.0.1:'),
    store: storeIn(file)?.hosts.join(', '),
    tls: valueIn(file, 'restapi.certfile'),
    insecure: valueIn(file, 'ctl.insecure'),
    ca: valueIn(file, 'ctl.cacert', 'restapi.cafile'),
    certificate: valueIn(file, 'ctl.certfile'),
    key: valueIn(file, 'ctl.keyfile'),
  }
  return [
    ...Object.entries(said).flatMap(([name, value]): Setting[] =>
      value === undefined ? [] : [[name, unwritten(value)]],
    ),
    ...secrets,
  ]
}

const values = v.optional(v.array(v.object({ value: v.string() })), [])
const jsonOf = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.pipe(v.string(), v.parseJson(), v.object(entries))
const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** The values of all keys in a folder of the store. */
async function valuesIn(
  pages: PageReader,
  { hasApiV2, auth }: NonNullable<ReturnType<typeof storeIn>>,
  folder: string,
): Promise<string[]> {
  const read = async (path: string, body?: object, token?: string): Promise<string> => {
    const { status, text } = await pages.get(
      path,
      PROBE_TIMEOUT_MS,
      body && { body: JSON.stringify(body), headers: token === undefined ? {} : { authorization: token } },
    )
    if (status !== 200) throw new Error(`it answers with status ${String(status)}`)
    return text
  }
  if (hasApiV2)
    return v
      .parse(jsonOf({ node: v.object({ nodes: values }) }), await read(`/v2/keys${encodeURI(folder)}`))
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
      { key: base64(`${folder}/`), range_end: base64(`${folder}0`), limit: MEMBERS_MAX },
      token,
    ),
  )
  return kvs.map(({ value }) => Buffer.from(value, 'base64').toString())
}

async function locate(text: string, tunnels: Tunnels | null): Promise<Result<readonly string[], ReachCode>> {
  const file = parseDocument(text)
  const [store, scope] = [storeIn(file), valueIn(file, 'scope')]
  if (store === null || scope === undefined)
    return fail('unreachable', 'The file does not name its cluster.', `Add a line "scope: NAME". ${GIVE_ONE}`)
  const tls = await loadTls(store.tls, Date.now())
  const ready = tls.ok ? await tunnels?.reach() : tls
  if (ready?.ok === false) return ready
  const folder = `/${valueIn(file, 'namespace') ?? 'service'}/${scope}/members`.replace(/\/+/g, '/')
  let why = 'its address is not host:port'
  for (const host of store.hosts.filter((each) => v.is(endpointSchema, each))) {
    const found = await throughTunnel(tunnels, host, (tunnel) => {
      const pages = new PageReader(
        host,
        { tls: tls.ok ? tls.value : null, tunnel },
        { auth: store.hasApiV2 ? store.auth : null },
      )
      return valuesIn(pages, store, folder)
        .catch((error: unknown) =>
          v.isValiError(error) ? 'its answer cannot be read' : (tunnel?.failure?.message ?? (error as Error).message),
        )
        .finally(() => {
          pages.close()
        })
    })
    if (typeof found === 'string') why = found
    else {
      const endpoints = found
        .map((each) => v.safeParse(jsonOf({ api_url: v.string() }), each))
        .flatMap(({ success, output }) => (success ? (splitAddress(output.api_url, [])?.hosts ?? []) : []))
      const usable = endpoints.filter((each) => v.is(endpointSchema, each)).slice(0, MEMBERS_MAX)
      return usable.length > 0
        ? ok(usable)
        : fail(
            'unreachable',
            `The store at ${host} has no members in ${folder}.`,
            `Check scope and namespace. ${GIVE_ONE}`,
          )
    }
  }
  return fail(
    'unreachable',
    `The store at ${store.hosts.join(', ')} was not read: ${why}.`,
    `Check its address and credentials in the text. ${GIVE_ONE}`,
  )
}

export const AT_HAND: AtHand = {
  traces: {
    programs: ['patroni', 'python*'],
    command: /[/ ]patroni(\.py)?( |$)/,
    files: ['/etc/patroni/*.yml', '/etc/patroni/*.yaml', '/etc/patroni.yml'],
    port: /^\s*listen:\s*\S*:(\d+)/,
  },
  readFile,
  locate,
}
