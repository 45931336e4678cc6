/** HAProxy in tests. A route's proxy outlives its console on purpose, so a test must end it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import type { RouteStatus } from '../../../src/contract/routes'
import { present } from '../../../src/core/base'
import type { ConsoleClient } from '../../../src/wire/client'
import { installed, PATIENCE_MS } from '../engines/support/servers'
import { value } from './console'
import { freePorts } from './ports'
import { until } from './until'

export const haproxyInstalled = (): boolean => process.platform === 'linux' && installed('haproxy', 'haproxy')

/** Waits for the end of its input, which also comes if the test's process is killed. */
const REAPER = `read -r _
for process in /proc/[0-9]*; do
  read -r name <"$process/comm" && [ "$name" = haproxy ] && grep -qF "$1/" "$process/cmdline" && kill -s KILL "\${process#/proc/}"
done 2>/dev/null`

/** Kills the proxies whose files are in this folder of the test, when it ends. Call it before starting a console. */
export function reapProxiesIn(folder: string): void {
  const reaper = spawn('/bin/sh', ['-c', REAPER, 'reaper', folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  onTestFinished(async () => {
    reaper.stdin.end()
    await once(reaper, 'exit')
  })
}

export const freeAddress = async (): Promise<string> => `127.0.0.1:${String((await freePorts(1))[0])}`

export const dial = (address: string): Socket =>
  connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => undefined)

export const routeOf = async (client: ConsoleClient, name: string): Promise<RouteStatus> =>
  present(
    value(await client.call('routes.list', {})).find((each) => each.name === name),
    `the route ${name} exists`,
  )

export const untilRoute = (
  client: ConsoleClient,
  name: string,
  condition: (route: RouteStatus) => boolean,
): Promise<RouteStatus> =>
  until(
    `${name}: ${condition.toString()}`,
    PATIENCE_MS / 5,
    () => routeOf(client, name).then((route) => condition(route) && route),
    async () => JSON.stringify(await routeOf(client, name)),
  )

/** The addresses that get new connections, sorted. */
export const usedAddresses = ({ targets }: RouteStatus): string[] =>
  targets.flatMap(({ address, share }) => (share > 0 ? address : [])).sort()
