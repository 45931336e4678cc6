/** An authoritative DNS server over UDP and TCP. It forwards nothing. */
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import packets, { type Answer as DnsRecord, type DecodedPacket } from 'dns-packet'
import type { HostPort } from '#core/base'
import { listenError, type Directory, type RunningPublisher } from './directory'
import { RCODE, Zone, type ZoneReply } from './dns-zone'
import { UdpServer } from './udp-server'

const HEADER_BYTES = 12
const RESPONSE_FLAG = 0x8000
const OPCODE_MASK = 0x7800
const UDP_BYTES = { plain: 512, extended: 1_232 } as const
const TCP_BYTES_MAX = 65_535
/** No valid query is longer. The limit bounds the work of decoding. */
const QUERY_BYTES_MAX = 1_024
/** A new connection evicts the oldest, so idle ones cannot lock anyone out. */
const CONNECTIONS_MAX = 256
const IDLE_TIMEOUT_MS = 10_000

/** `extendedRcode` 1 is BADVERS. */
const optRecord = (extendedRcode: number): DnsRecord =>
  ({
    type: 'OPT',
    name: '.',
    udpPayloadSize: UDP_BYTES.extended,
    extendedRcode,
    flags: 0,
    options: [],
  }) as unknown as DnsRecord

/** Returns null for a message that gets no response: a fragment, or a response, which could start a loop. */
export async function respond(zone: Pick<Zone, 'reply'>, message: Buffer, isUdp: boolean): Promise<Buffer | null> {
  if (message.length < HEADER_BYTES || (message.readUInt16BE(2) & RESPONSE_FLAG) !== 0) return null
  const [id, echoed] = [message.readUInt16BE(0), message.readUInt16BE(2) & (OPCODE_MASK | packets.RECURSION_DESIRED)]
  const bare = (rcode: number): Buffer => packets.encode({ id, type: 'response', flags: echoed | rcode })
  if ((echoed & OPCODE_MASK) !== 0) return bare(RCODE.notImplemented)
  let query: DecodedPacket
  try {
    if (message.length > QUERY_BYTES_MAX) return bare(RCODE.formatError)
    query = packets.decode(message)
    // The library cannot spell every label, such as one with a dot. The response must repeat the question exactly.
    const asked = packets.encode({ questions: query.questions }).subarray(HEADER_BYTES)
    if (!asked.equals(message.subarray(HEADER_BYTES, HEADER_BYTES + asked.length))) return bare(RCODE.formatError)
  } catch {
    return bare(RCODE.formatError)
  }
  const [question, ...others] = query.questions ?? []
  if (question === undefined || others.length > 0) return bare(RCODE.formatError)
  const opt = query.additionals?.find((each) => each.type === 'OPT')
  const isBadVersion = opt !== undefined && opt.ednsVersion > 0
  const bytesMax = isUdp
    ? Math.min(UDP_BYTES.extended, Math.max(UDP_BYTES.plain, opt?.udpPayloadSize ?? 0))
    : TCP_BYTES_MAX
  const encode = ({ rcode, answers = [], authorities = [], additionals = [] }: ZoneReply, flags = 0): Buffer =>
    packets.encode({
      id,
      type: 'response',
      flags:
        echoed |
        flags |
        rcode |
        (rcode === RCODE.noError || rcode === RCODE.nameError ? packets.AUTHORITATIVE_ANSWER : 0),
      questions: [question],
      answers,
      authorities,
      additionals: opt ? [...additionals, optRecord(Number(isBadVersion))] : additionals,
    })
  try {
    const reply = isBadVersion ? { rcode: RCODE.noError } : await zone.reply(question)
    const { rcode, answers = [] } = reply
    let response = encode(reply)
    // Additional records are optional, so their omission is no truncation.
    if (response.length > bytesMax) response = encode({ rcode, answers })
    if (response.length <= bytesMax) return response
    let room = bytesMax - encode({ rcode }).length
    const fitting = answers.filter((each) => (room -= packets.encodingLength({ answers: [each] }) - HEADER_BYTES) >= 0)
    return encode({ rcode, answers: fitting }, isUdp ? packets.TRUNCATED_RESPONSE : 0)
  } catch {
    return bare(RCODE.serverFailure)
  }
}

/** Handles one query at a time, so that a client which does not read holds at most one response. */
async function serveConnection(zone: Zone, socket: Socket): Promise<void> {
  let buffered = Buffer.alloc(0)
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    buffered = Buffer.concat([buffered, chunk])
    while (buffered.length >= 2) {
      const end = 2 + buffered.readUInt16BE(0)
      if (end > 2 + QUERY_BYTES_MAX) return
      if (buffered.length < end) break
      const response = await respond(zone, buffered.subarray(2, end), false)
      if (response === null) return
      buffered = buffered.subarray(end)
      const framed = Buffer.concat([Buffer.of(response.length >> 8, response.length & 0xff), response])
      await new Promise((resolve) => socket.write(framed, resolve))
    }
  }
}

/** Rejects with a message for the user if either port cannot be opened. */
export async function startDns(address: HostPort, directory: Directory): Promise<RunningPublisher> {
  const [zone, connections] = [new Zone(directory), new Set<Socket>()]
  const udp = new UdpServer(address, (message) => respond(zone, message, true))
  const tcp = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    const [oldest] = connections
    if (oldest && connections.size >= CONNECTIONS_MAX && connections.delete(oldest)) oldest.destroy()
    connections.add(socket)
    const end = (): void => void connections.delete(socket.destroy())
    socket.setTimeout(IDLE_TIMEOUT_MS, end).on('error', end)
    serveConnection(zone, socket).then(end, end)
  })
  const close = async (): Promise<void> => {
    for (const socket of connections) socket.destroy()
    await Promise.all([new Promise((resolve) => tcp.close(resolve)), udp.close()])
  }
  tcp.on('error', () => undefined)
  try {
    await once(tcp.listen({ ...address, exclusive: true }), 'listening')
    await udp.listen()
  } catch (error) {
    await close()
    throw listenError(address, error as NodeJS.ErrnoException)
  }
  return { close }
}
