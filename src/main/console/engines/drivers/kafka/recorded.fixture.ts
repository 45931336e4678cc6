/** The responses of real nodes, byte for byte. `RECORD=1 npm run nightly -- engines kafka` renews them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import path from 'node:path'
import { Duplex } from 'node:stream'
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import { messagesOfRules, type Target } from '#contract/engines'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { MemberConnection } from '../../connection/member-connection'
import { ObservedCluster } from '../../polling/observed-cluster'
import * as driver from '.'
import { API } from './codec'
import { KAFKA } from './description'

export interface Recording {
  readonly endpoints: readonly string[]
  /** By endpoint and request, in hexadecimal and without size and correlation id. */
  readonly responses: Record<string, Record<string, string>>
}

const fileOf = (name: string): string => path.join(import.meta.dirname, 'recorded', `${name}.json.br`)
const keyOf = (request: Buffer): string => request.toString('hex', 4, 8) + request.toString('hex', 12)
const sorted = (key: string): string => key.slice(0, 8) + Buffer.from(key, 'hex').sort().join()
/** DescribeConfigs may name its topics in any order. */
const isReordered = (one: string, other: string): boolean => one.startsWith('0020') && sorted(one) === sorted(other)

/** Replaces the sockets of all connections, until the returned function is called. */
function intercept(open: (connection: MemberConnection) => Duplex): () => void {
  const { prototype } = MemberConnection
  const original = Object.getOwnPropertyDescriptors(prototype).openSocket
  prototype.openSocket = function () {
    return open(this) as Socket
  }
  return () => void Object.defineProperty(prototype, 'openSocket', original)
}

export function observer(target: Target) {
  const engine = { ...KAFKA, driver: () => Promise.resolve(driver) }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target,
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => Date.now(),
    timeoutMs: 5_000,
  })
  const engineRules = Object.fromEntries(KAFKA.rules.map((rule) => [rule.code, rule]))
  const see = () => {
    const moment = cluster.moment()
    const derivation = derive(moment, moment.atMs, { ...DEFAULT_THRESHOLDS, engineRules, isSingleLook: true })
    return {
      ...derivation,
      moment,
      text: renderMessage(derivation.sentence, messagesOfRules(KAFKA.rules, 'en')),
      codes: [...new Set(derivation.issues.map(({ code }) => code))].sort(),
    }
  }
  return { cluster, see }
}

/** Looks once at a real cluster, and with `RECORD` renews the file of that name, if there is one. */
export async function record(name: string, target: Target) {
  const responses: Recording['responses'] = {}
  const restore = intercept((connection) => {
    const socket = connection.openPlainSocket()
    const [write, requests] = [socket.write.bind(socket), [] as Buffer[]]
    let rest = Buffer.alloc(0)
    socket.write = (request: Buffer) => requests.push(request) > 0 && write(request)
    return socket.on('data', (part: Buffer) => {
      for (rest = Buffer.concat([rest, part]); rest.length >= 4 && rest.length >= 4 + rest.readInt32BE();) {
        const [request, size] = [requests.shift(), 4 + rest.readInt32BE()]
        if (request && request.readInt16BE(4) !== API.SASL_AUTHENTICATE.apiKey)
          (responses[connection.endpoint] ??= {})[keyOf(request)] = rest.toString('hex', 8, size)
        rest = rest.subarray(size)
      }
    })
  })
  const { cluster, see } = observer(target)
  await cluster.discover().finally(restore)
  cluster.close()
  if (process.env['RECORD'] && existsSync(fileOf(name))) {
    writeFileSync(fileOf(name), brotliCompressSync(JSON.stringify({ endpoints: target.endpoints, responses })))
  }
  return see()
}

export const recorded = (name: string): Recording =>
  JSON.parse(brotliDecompressSync(readFileSync(fileOf(name))).toString()) as Recording

/** An endpoint without responses refuses connections, and a request without one hangs. */
export const replay = (recording: Recording, onRequest?: (apiKey: number) => void): (() => void) =>
  intercept((connection) => {
    let hangs = false
    const socket = new Duplex({
      read: () => undefined,
      write(request: Buffer, _encoding, done) {
        const responses = recording.responses[connection.endpoint]
        if (responses === undefined) return done(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }))
        onRequest?.(request.readInt16BE(4))
        const body =
          responses[keyOf(request)] ??
          Object.entries(responses).find(([key]) => isReordered(key, keyOf(request)))?.[1] ??
          ''
        const size = (4 + body.length / 2).toString(16).padStart(8, '0')
        hangs ||= body === ''
        if (!hangs) queueMicrotask(() => socket.push(size + request.toString('hex', 8, 12) + body, 'hex'))
        done()
      },
    })
    return connection.trackSocket(socket)
  })
