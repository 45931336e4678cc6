/** Connects to a port through a process in a container, which copies between its standard streams and the port. */
import type { Duplex } from 'node:stream'
import type { Destination } from '../outgoing'
import { awaitWithin } from '../ssh'
import type { DockerClient } from './client'
import { exec } from './process'

const CONNECT_TIMEOUT_MS = 5_000

/** Whichever copy ends first ends the other, and both are reaped. */
const WITH_BASH = `exec 3<>"/dev/tcp/$0/$1" || { printf -- -; exit; }
printf +; exec 4<&0; cat <&4 >&3 & up=$!; cat <&3 & wait -n; kill $up $!; wait`
const WITH_PYTHON = `import os, select, socket, sys
try: s = socket.create_connection((sys.argv[1], int(sys.argv[2])))
except OSError: os.write(1, b"-"); sys.exit()
out = sys.stdout.buffer; out.write(b"+")
while True:
  out.flush(); is_input = 0 in select.select([0, s], [], [])[0]
  data = os.read(0, 65536) if is_input else s.recv(65536)
  if not data: break
  (s.sendall if is_input else out.write)(data)`

/** Its first byte is + once it is connected, or - if that failed. Without -N, OpenBSD's nc outlives its input. */
const SCRIPT = `exec 2>/dev/null
has() { command -v "$1" >/dev/null; }
has bash && has cat && exec bash -c '${WITH_BASH}' "$0" "$1"
if has busybox && busybox nc --help 2>&1 | grep -q -e -e; then nc='busybox nc'; $nc "$0" "$1" -e true </dev/null
elif has python3; then exec python3 -c '${WITH_PYTHON}' "$0" "$1"
elif has nc && nc -h 2>&1 | grep -q -e -N; then nc='nc -N'; nc -z "$0" "$1"
else exit; fi || { printf %s -; exit; }
printf +; exec $nc "$0" "$1"`

/** `unable`: the container has no program for it. `failed`: this way does not work now, but another may. */
export type Dialled = Duplex | 'refused' | 'silent' | 'unable' | 'failed'

export async function bridge(client: DockerClient, id: string, { host, port }: Destination): Promise<Dialled> {
  const started = await exec(client, id, ['sh', '-c', SCRIPT, host, String(port)])
  if (!started.ok) return 'failed'
  const { stream } = started.value
  const first = new Promise<string>((resolve) => stream.once('readable', () => resolve(String(stream.read(1)))))
  const mark = await awaitWithin(first, CONNECT_TIMEOUT_MS)
  if (mark === '+') return stream
  stream.destroy()
  if (mark === undefined) return 'silent'
  return mark === '-' ? 'refused' : 'unable'
}
