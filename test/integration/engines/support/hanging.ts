/** Makes a disk or a client port of a test's own server hang. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { installed, PATIENCE_MS } from './servers'

export const canStallDisks = (): boolean => installed('strace', 'strace')

/** Holds up each flush of a process, or only those of `file`. Returns the function that ends this. */
export async function stallDisk(pid: number, file?: string, delayMs = 600_000): Promise<() => Promise<void>> {
  const calls = 'fsync,fdatasync'
  const strace = spawn(
    'strace',
    [
      '-f',
      '-p',
      String(pid),
      '-o',
      '/dev/null',
      '-e',
      `trace=${calls}`,
      '-e',
      `inject=${calls}:delay_enter=${delayMs}ms`,
      ...(file === undefined ? [] : ['-P', file]),
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  )
  const ended = once(strace, 'exit')
  let printed = ''
  strace.stderr.on('data', (part: Buffer) => {
    printed += part.toString()
  })
  await until('strace to attach', PATIENCE_MS, () => printed.includes(' attached') || strace.exitCode !== null)
  if (strace.exitCode !== null) throw new Error(printed)
  return async () => {
    strace.kill('SIGKILL')
    await ended
  }
}

export interface Firewall {
  /** Leads to the server. */
  readonly endpoint: string
  /** While set, connections stay open and nothing passes. */
  isDropping: boolean
  /** Refuses connections, as the server does once it is killed. */
  shut(): Promise<void>
  /** Lets everything pass again. */
  open(): Promise<void>
}

/** A port of loopback in front of a server, for the console alone. */
export async function firewallBefore(host: string, port: number): Promise<Firewall> {
  const sockets = new Set<Socket>()
  const server = createServer((near) => {
    const far = connect({ host, port })
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from)
      from
        .on('error', () => undefined)
        .on('data', (part) => {
          if (!firewall.isDropping) to.write(part)
        })
        .on('close', () => {
          sockets.delete(from)
          if (!firewall.isDropping) to.end()
        })
    }
  })
  const [own = 0] = await freePorts(1)
  const firewall: Firewall = {
    endpoint: `127.0.0.1:${own}`,
    isDropping: false,
    async shut() {
      const closed = new Promise((resolve) => {
        server.close(resolve)
      })
      for (const socket of sockets) socket.destroy()
      await closed
    },
    async open() {
      await firewall.shut()
      firewall.isDropping = false
      await once(server.listen(own, '127.0.0.1'), 'listening')
    },
  }
  await firewall.open()
  return firewall
}
