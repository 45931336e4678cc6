/**
 * A program of somebody who knows the ports of a cluster and its members' names, and has no key of it. It tries one
 * thing after the other at a fixed rate until its standard input ends, and prints how often, and what it was told.
 * Arguments, as JSON: the ports, the names of the members, connections a second.
 */
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import tls from 'node:tls'
import { encodeMessage as encodeRaft, encodeSnapshotMeta, type Message } from '#managed/core/raft'
import { encodeCommand, encodeQuery } from '#managed/core/statemachine'
import { decodeWelcome, encodeHello, encodeRequest, framed, FrameReader } from '#managed/core/wire'
import { dialMember } from '#managed/runtime/handshake'
import { newAuthority, parseCredentials, readAuthority, type Credentials } from '#trust/credentials'

const { ports, members, perSecond } = JSON.parse(process.argv[2] ?? '') as {
  readonly ports: readonly number[]
  readonly members: readonly string[]
  readonly perSecond: number
}
const HOST = '127.0.0.1'
const HELD_MAX = 400
/** A connection that it keeps open for nothing, until there are too many. */
const held: net.Socket[] = []
const told = new Set<string>()
let tries = 0

function connect(port: number): net.Socket {
  const socket = net.connect({ host: HOST, port }).on('error', () => {
    /* as expected */
  })
  held.push(socket)
  if (held.length > HELD_MAX) held.shift()?.destroy()
  const reader = new FrameReader(1024 * 1024)
  socket.on('data', (chunk) => {
    reader.push(chunk, (frame) => {
      const welcome = decodeWelcome(frame)
      told.add(welcome === undefined ? `a frame of ${frame.length} bytes` : `a welcome of ${welcome.clusterId}`)
    })
  })
  return socket
}

/** Terms at their end, and a snapshot of nothing that replaces everything. */
const FORGED: readonly Message[] = [
  { kind: 'heartbeat-request', term: Number.MAX_SAFE_INTEGER, commit: 0, readRound: 0 },
  { kind: 'vote-request', term: 1_000_000, lastIndex: Number.MAX_SAFE_INTEGER, lastTerm: 1_000_000, isTransfer: true },
  {
    kind: 'snapshot-chunk',
    term: 1_000_000,
    chunk: 0,
    data: new Uint8Array(0),
    head: {
      index: 1_000_000,
      stateBytes: 0,
      stateHash: '',
      chunks: 0,
      meta: encodeSnapshotMeta({ term: 1_000_000, configuration: { members: [], outgoing: null, isForced: false } }),
    },
  },
]

/** The greeting of version 2, which named itself and was believed. */
function greet(port: number, kind: 'peer' | 'client', from: string, to: string): net.Socket {
  const socket = connect(port)
  socket.write(framed([encodeHello({ kind, version: 2, clusterId: '', from, to, protocol: '', salt: '' })]))
  return socket
}

const asMember = (port: number, from: string, to: string): void => {
  greet(port, 'peer', from, to).write(
    framed(FORGED.map((message) => Buffer.concat([Uint8Array.of(0), encodeRaft(message)]))),
  )
}

const asClient = (port: number, to: string): void => {
  greet(port, 'client', '', to).write(
    framed([
      encodeRequest({ kind: 'who-leads', id: 1, payload: new Uint8Array(0) }),
      encodeRequest({ kind: 'read', id: 2, payload: encodeQuery({ kind: 'list', from: '', limit: 10 }) }),
      encodeRequest({
        kind: 'propose',
        id: 3,
        payload: encodeCommand({ kind: 'open-session', clientId: '0123456789abcdef' }),
      }),
    ]),
  )
}

function ownCredentials(kind: Credentials['kind'], name: string): Credentials {
  const parsed = parseCredentials(readAuthority(newAuthority())?.issue({ clusterId: 'guessed', kind, name }) ?? '')
  if (!parsed.ok) throw new Error(parsed.error.message)
  return parsed.value
}
const forgers = [...members.map((name) => ownCredentials('peer', name)), ownCredentials('client', 'clients')]

/** Certificates of an authority of its own, under the names of members. */
function withOwnCertificate(port: number, to: string): void {
  const credentials = forgers[tries % forgers.length]
  if (credentials === undefined) return
  dialMember({
    credentials,
    protocol: '',
    member: { nodeId: to, host: HOST, port },
    timeoutMs: 1_000,
    frameBytesMax: 1024,
    onWelcome: () => {
      told.add('that it is welcome')
    },
    onFrame: () => {
      told.add('a frame over TLS')
    },
    onEnd: () => {
      /* as expected */
    },
  })
}

const withoutCertificate = (port: number): void => {
  tls
    .connect({ host: HOST, port, rejectUnauthorized: false }, function welcome(this: tls.TLSSocket) {
      const { subject } = this.getPeerCertificate()
      if (members.some((name) => JSON.stringify(subject).includes(name))) told.add('the name of a member')
    })
    .on('error', () => {
      /* as expected */
    })
    .on('data', () => {
      told.add('data over TLS')
    })
}

/** A frame of a mebibyte that never ends, and a connection that says nothing. */
const withHalfAFrame = (port: number): void => {
  connect(port).write(Uint8Array.of(0, 0, 16, 0, 1, 2, 3))
}

function throughLocalSockets(): void {
  // What consoles and host commands of this very user have left is no secret to it.
  const own = ['quorate', 'quorate-commands'].map((prefix) => `${prefix}-${String(process.getuid?.())}`)
  for (const folder of fs
    .readdirSync(os.tmpdir())
    .filter((name) => name.startsWith('quorate-') && !own.includes(name))) {
    try {
      for (const name of fs.readdirSync(path.join(os.tmpdir(), folder)))
        if (/^[0-9a-f]{24}$/.test(name)) told.add('where a local socket is')
    } catch {
      /* as expected */
    }
  }
}

const ATTEMPTS: readonly ((port: number, from: string, to: string) => void)[] = [
  asMember,
  (port, _from, to) => {
    asClient(port, to)
  },
  (port, _from, to) => {
    withOwnCertificate(port, to)
  },
  withoutCertificate,
  withHalfAFrame,
  connect,
  throughLocalSockets,
]

const timer = setInterval(() => {
  const at = tries % ports.length
  const attempt = ATTEMPTS[Math.floor(tries / ports.length) % ATTEMPTS.length]
  attempt?.(ports[at] ?? 0, members[(at + 1) % members.length] ?? '', members[at] ?? '')
  tries += 1
}, 1000 / perSecond)
process.stdin.resume().on('end', () => {
  clearInterval(timer)
  process.stdout.write(JSON.stringify({ tries, told: [...told] }), () => {
    process.exit()
  })
})
