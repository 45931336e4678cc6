/** Connects to a port through a process in a container, which copies between its standard streams and the port. */
import type { Duplex } from 'node:stream'
import { endpointOf, type Destination } from '../outgoing'
import { awaitWithin } from '../ssh'
import type { Attempt } from './machine'
import { Multiplexer, MULTIPLEXER_SCRIPT } from './multiplexer'
import type { ContainerProcess } from './process'

const START_TIMEOUT_MS = 20_000
const CONNECT_TIMEOUT_MS = 5_000

/**
 * 3 is the socket, 4 the input and 5 the output. Whichever copy ends first ends the other, and both are reaped.
 * BusyBox's `cat` uses sendfile, which can keep the output locked against its reader while it waits for more.
 */
const COPY = `copy=cat; command -v dd >/dev/null && copy="dd bs=65536"
printf + >&5; $copy <&4 >&3 & up=$!; $copy <&3 >&5 & wait -n; kill $up $!; wait`

/** Its first byte is M for a multiplexer, or S for a single connection, which + follows once that is established. */
const SCRIPT = `exec 2>/dev/null 4<&0 5>&1
has() { command -v "$1" >/dev/null; }
has python3 && python3 -ISc '${MULTIPLEXER_SCRIPT}' "$0" "$1" && exit
has bash && has cat && printf S && exec bash -c 'exec 3<>"/dev/tcp/$0/$1" || exit; ${COPY}' "$0" "$1"
case $(busybox nc --help 2>&1) in *'-e PROG'*) printf S; exec busybox nc "$0" "$1" -e busybox sh -c 'exec 3<&0; ${COPY}' ;; esac`

/** `unable`: the container has no program for it. `failed`: this way does not work now, but another may. */
export type Dialled = Duplex | 'refused' | 'silent' | 'unable' | 'failed'

type Exec = (id: string, command: readonly string[]) => Attempt<Pick<ContainerProcess, 'stream'>>
type Started = Multiplexer | Duplex | 'unable' | 'failed'

/** Empty at the stream's end, and undefined after the timeout. */
function nextByte(stream: Duplex, timeoutMs: number): Promise<string | undefined> {
  const next = new Promise<string>((resolve) => {
    const read = (): void => {
      const byte = stream.read(1) as Buffer | null
      if (byte === null && stream.readable) return
      stream.off('readable', read).off('end', read)
      // The stream lets a new reader start its flow only after the next tick.
      process.nextTick(resolve, byte?.toString() ?? '')
    }
    stream.on('readable', read).on('end', read)
    read()
  })
  return awaitWithin(next, timeoutMs)
}

export class Bridges {
  readonly #exec: Exec
  /** By container and destination: the latest start, for as long as it may serve further connections. */
  readonly #starts = new Map<string, Promise<Started>>()

  constructor(exec: Exec) {
    this.#exec = exec
  }

  /** `onStarted` is called once the wait is for the member, and no longer for Docker. */
  async open(id: string, to: Destination, onStarted: () => void): Promise<Dialled> {
    const key = `${id} ${endpointOf(to)}`
    const shared = this.#starts.has(key) ? await this.#starts.get(key) : null
    const started =
      shared instanceof Multiplexer && shared.stream.writable ? shared : await this.#share(key, this.#start(id, to))
    if (typeof started === 'string') return started
    onStarted()
    const stream = started instanceof Multiplexer ? started.open() : started
    const mark = await nextByte(stream, CONNECT_TIMEOUT_MS)
    if (mark === '+') return stream
    stream.destroy()
    if (started instanceof Multiplexer && !started.stream.writable) return 'failed'
    return mark === undefined ? 'silent' : 'refused'
  }

  close(): void {
    for (const start of this.#starts.values())
      void start.then((each) => each instanceof Multiplexer && each.stream.destroy())
  }

  async #share(key: string, start: Promise<Started>): Promise<Started> {
    this.#starts.set(key, start)
    const forget = (): void => void (this.#starts.get(key) === start && this.#starts.delete(key))
    const started = await start
    if (started instanceof Multiplexer) started.stream.once('close', forget)
    else forget()
    return started
  }

  async #start(id: string, { host, port }: Destination): Promise<Started> {
    const started = await this.#exec(id, ['sh', '-c', SCRIPT, host, String(port)])
    if (!started.ok) return 'failed'
    const { stream } = started.value
    const kind = await nextByte(stream, START_TIMEOUT_MS)
    if (kind === 'M') return new Multiplexer(stream)
    if (kind === 'S') return stream
    stream.destroy()
    return kind === undefined ? 'failed' : 'unable'
  }
}
