/** HAProxy in tests. */
import { connect, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import type { RouteStatus } from '#contract/routes'
import { present } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { installed, PATIENCE_MS } from '../engines/support/servers'
import { value } from './console'
import { freePorts } from './ports'
import { startProxyReaper } from './proxy-reaper'
import { until } from './until'

export const haproxyInstalled = (): boolean => process.platform === 'linux' && installed('haproxy', 'haproxy')

/** Kills the proxies whose files are in this folder when the test ends. Call it before starting a console. */
export const reapProxiesIn = (folder: string): void => onTestFinished(startProxyReaper(folder))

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
