/**
 * Stop and start commands for the processes of `Servers`, on a real sshd on loopback. This process is their service
 * manager: a command leaves a request file and waits until it is served. So `kill`, `pause` and `close` still reach a
 * server that was started by its command, and this process must not block while a command runs.
 */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, watch } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { serviceArguments, type ControlledService, type Service } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { PATIENCE_MS, type Servers } from './servers'

const SSHD_TOOL = path.resolve(import.meta.dirname, '../../../../tools/sshd.mjs')

export interface HostCommands {
  /**
   * `stop` returns once the process has ended, and `start` once it is spawned. Both do nothing if that is so already.
   */
  serviceOf(name: string): ControlledService
  close(): Promise<void>
}

/** The flags of `quorate cluster service`. */
export const serviceFlags = (service: Service): string[] => serviceArguments(service).flat()

/** `stopSignal` asks the engine for a clean shutdown. */
export async function startHostCommands(
  servers: Pick<Servers, 'pidOf' | 'restart'>,
  stopSignal: NodeJS.Signals = 'SIGTERM',
): Promise<HostCommands> {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-host-'))
  const [requests, ssh] = [path.join(folder, 'requests'), path.join(folder, 'ssh')]
  const sshd = (...argv: string[]) => promisify(execFile)(process.execPath, [SSHD_TOOL, ...argv, '--dir', ssh])
  mkdirSync(requests)
  await sshd('up', '--plain', '--hosts', '1', '--jumps', '0', '--port', String((await freePorts(1))[0]))

  const seen = new Set<string>()
  async function serve(request: string): Promise<void> {
    seen.add(request)
    const [, action, name = ''] = /^\d+\.(\w+)\.(.*)$/.exec(request) ?? []
    const pid = servers.pidOf(name)
    if (action === 'start' && pid === null) servers.restart(name)
    if (action === 'stop' && pid !== null) {
      process.kill(pid, stopSignal)
      await until(`${name} to stop`, PATIENCE_MS, () => servers.pidOf(name) !== pid)
    }
    rmSync(path.join(requests, request), { force: true })
  }
  const watcher = watch(requests, () => {
    for (const request of readdirSync(requests)) if (!seen.has(request)) serve(request).catch(() => undefined)
  })
  const command = (action: string, name: string): string =>
    `request=${shellQuote(requests)}/$$.${action}.${shellQuote(name)}; : >"$request"; while [ -e "$request" ]; do sleep 0.02; done`

  return {
    serviceOf: (name) => ({
      host: 'host1',
      sshConfig: path.join(ssh, 'ssh_config'),
      stop: command('stop', name),
      start: command('start', name),
    }),
    async close() {
      watcher.close()
      await sshd('down')
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
