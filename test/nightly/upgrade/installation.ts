/** Servers of the previous release with a cluster, its route, a writer and a pager, and the steps of their upgrade. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import type { ExpectStatic, TestContext } from 'vitest'
import { present } from '#core/base'
import { CLUSTER, deploy, PATIENCE_MS, ROUTE, type BedConsole, type Engine, type Site } from '../../bed'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'
import { pagesRead } from './history'
import { crashedReplica, incidentsOn } from './past'
import { cliIn, CURRENT, install, INSTALLED, PREVIOUS } from './releases'

export const LISTEN = '127.0.0.1:8123'
const PAGER_PORT = 9000
const SERVER_NICE = -10
/** Longer than a new server's grace for stored alerts, and than it takes to find a stall. */
const QUIET_MS = 30_000
/** Of the engines whose grants stand on another engine's page. */
const GRANTS_PAGE: Readonly<Record<string, string>> = { patroni: 'postgres', sentinel: 'redis' }

interface Page {
  readonly status: 'firing' | 'resolved'
  readonly fingerprint: string
  readonly labels: { readonly alertname: string; readonly cluster: string }
  readonly annotations: { readonly summary: string }
}

async function stateOf(server: BedConsole, cluster = CLUSTER) {
  const clusterId = (await server.call('clusters.list', {})).find(({ name }) => name === cluster)?.id ?? ''
  return (await server.call('clusters.view', { clusterId }).catch(() => null))?.derivation.state
}

export async function untilHealthy(server: BedConsole, cluster = CLUSTER): Promise<void> {
  await until(`a healthy ${cluster}`, PATIENCE_MS, async () => (await stateOf(server, cluster)) === 'quorate')
}

/**
 * A real server does not share its cores with the databases and with another test. A starved one rightly pages.
 * Where Linux schedules by session, only the session's nice value counts, and each service of the bed is one.
 */
async function prioritize({ host }: BedConsole): Promise<void> {
  await host.run(`pid=$(cat /run/services/quorate.pid)
    renice ${SERVER_NICE} -g $pid
    [ ! -e /proc/$pid/autogroup ] || echo ${SERVER_NICE} >/proc/$pid/autogroup`)
}

async function notifyingAlerts(server: BedConsole) {
  const silent = (await server.call('health.rules', {})).flatMap(({ code, notify }) => (notify ? [] : code))
  return (await server.alerts()).filter(({ code }) => !silent.includes(code))
}

/** What must neither vanish nor appear twice. */
async function historyOn(server: BedConsole) {
  const incidents = (await incidentsOn(server)).map(({ id, sinceMs, reconstructed, judgement }) => ({
    id,
    sinceMs,
    reconstructed,
    occurrences: judgement.occurrences,
    hasLostWrites: judgement.lostWrites?.verdict === 'lost',
  }))
  const alerts = await server.call('health.list', { clusterId: null, resolvedSinceMs: 0, limit: 100 })
  return { incidents, losses: alerts.flatMap(({ id, code, phase }) => (code === 'data-lost' ? { id, phase } : [])) }
}

export class Installation {
  readonly site: Site
  readonly expect: ExpectStatic
  /** The new primary of each switchover. */
  readonly promoted: string[] = []
  readonly #writer: Writer
  readonly #pastEndedAtMs = Date.now()
  #pagesTaken = 0

  /**
   * One server is set up by commands, and has each release's default poll interval. Two are set up by their file.
   * A replica crashes before the cluster is attached, and `past` happens after. A failure leaves its logs in
   * `test-results/upgrade`.
   */
  static async start(
    { expect, task, onTestFinished }: TestContext,
    engine: Engine,
    servers: 1 | 2,
    past = crashedReplica,
  ) {
    const isDeclared = servers > 1
    const hosts = [...(engine.hosts ?? []), ...(isDeclared ? ['console2', 'ha'] : [])]
    const serviceOptions = { ...engine.serviceOptions, logFiles: [`/run/services/${engine.service}.log`] }
    const site = await deploy({ ...engine, hosts, serviceOptions }, { consoles: 0 })
    onTestFinished(async () => {
      await using _closed = site
      if (task.result?.state === 'fail') saveEvidence(site, `test-results/upgrade/${engine.name}-${servers}`)
    })
    expect(pagesRead, 'the source of the grants').toContain(GRANTS_PAGE[engine.name] ?? engine.name)
    await crashedReplica(site)
    const app = site.bed.host('app')
    const program = path.join(import.meta.dirname, '../../bed/pager.mjs')
    await app.serve('pager', [process.execPath, program, app.address, String(PAGER_PORT)])
    const url = `http://${app.address}:${PAGER_PORT}/`
    const names = ['console', 'console2'].slice(0, servers)
    for (const name of names) await install(site.bed.host(name), PREVIOUS)
    await site.startConsoles(names, {
      isDeclared,
      hasRoute: false,
      cliEntry: cliIn(INSTALLED),
      config: {
        server: { listen: LISTEN },
        ...(isDeclared && { settings: { pollInterval: '1s' }, receivers: [{ name: 'pager', kind: 'webhook', url }] }),
      },
    })
    for (const server of site.consoles) await prioritize(server)
    const route = `route add ${CLUSTER} --host app --listen ${app.address}:${ROUTE.port}`
    await site.quorate.succeed(...route.split(' '), ...(engine.name === 'nats' ? ['--group', 'APP/WRITTEN'] : []))
    if (!isDeclared) await site.quorate.succeed('alerts', 'receivers', 'add', '--name', 'pager', '--url', url)
    expect((await site.quorate.call('system.status', {})).version).toBe(PREVIOUS.version)
    const stillFiring = await past(site)
    const installation = new Installation(site, await site.startWriter(ROUTE.port), expect)
    await installation.untilOpenPages(stillFiring)
    installation.takePages()
    return installation
  }

  private constructor(site: Site, writer: Writer, expect: ExpectStatic) {
    this.site = site
    this.#writer = writer
    this.expect = expect
  }

  /** The steps of the manual. */
  async upgrade(server: BedConsole): Promise<void> {
    const checkRecording = await this.#openRecording(server)
    await server.succeed('backup', '/tmp/quorate.tar.gz')
    await install(server.host, CURRENT)
    await server.host.run(`node ${cliIn(INSTALLED)} config check quorate.yaml`)
    await this.restart(server)
    this.expect((await server.call('system.status', {})).version).toBe(CURRENT.version)
    await checkRecording()
    const clusterId = await server.clusterId()
    const { unread } = await server.call('incidents.catchUp', { clusterId })
    this.expect
      .soft(
        unread.filter(({ source }) => source === 'file'),
        'logs that catching up could not read',
      )
      .toEqual([])
    const { entries } = await server.call('logs.read', { clusterId, sinceMs: 0, untilMs: this.#pastEndedAtMs })
    this.expect.soft(entries.length, 'log entries of the past').toBeGreaterThan(0)
  }

  /** With two servers, the other one is active afterwards. */
  async restart(server: BedConsole): Promise<void> {
    const state = await stateOf(server)
    await server.host.stop('quorate')
    await server.start()
    await prioritize(server)
    if (this.site.consoles.length > 1)
      await until('a standby', PATIENCE_MS, async () => (await server.call('system.status', {})).ha?.role === 'standby')
    await until('the earlier state, or health', PATIENCE_MS, async () =>
      [state, 'quorate'].includes(await stateOf(server)),
    )
  }

  /** `change` must page nobody and keep the incidents as they are. The route must close or refuse no connection. */
  async unnoticed(what: string, change: () => Promise<unknown>): Promise<void> {
    const { db, consoles } = this.site
    const histories = await Promise.all(consoles.map(historyOn))
    const pooled = await db.open('app', { port: ROUTE.port, as: 'app' })
    const failures: string[] = []
    let isOver = false
    const connecting = until(what, Infinity, async () => {
      await db
        .inSession('app', { port: ROUTE.port }, (query) => db.engine.identify(query, db))
        .catch((error: unknown) => failures.push(`${new Date().toISOString()} ${String(error)}`))
      return isOver
    })
    await change()
      .then(() => this.#expectQuiet(what))
      .finally(() => (isOver = true))
    await connecting
    await db.engine.write(pooled.query, String(Date.now())).catch(() => failures.push('an open connection was closed'))
    this.expect.soft(failures, what).toEqual([])
    this.expect.soft(await Promise.all(consoles.map(historyOn)), what).toEqual(histories)
    pooled.close()
  }

  async switchOver(server: BedConsole): Promise<void> {
    const former = await this.site.db.primary()
    await server.perform('switchover')
    const primary = await this.site.db.primary()
    this.expect(primary).not.toBe(former)
    this.promoted.push(primary)
    await until(`routed writes on ${primary}`, PATIENCE_MS, () => this.#writer.writes.at(-1)?.member === primary)
    await untilHealthy(server)
  }

  /** Looks for every acknowledged write, and shows by a crash that the pager would have rung. */
  async finish(): Promise<void> {
    this.expect.soft(await this.#writer.finish()).toMatchObject({ lost: 0 })
    const { findings } = (await this.site.quorate.cli('doctor')).json
    this.expect.soft(findings).toContainEqual(this.expect.objectContaining({ subject: CLUSTER, status: 'ok' }))
    this.#expectNoPage('before the crash')
    const { bed, db } = this.site
    await bed.host(await db.primary()).kill(db.engine.service)
    await this.untilPaged(({ status, labels }) => status === 'firing' && labels.cluster === CLUSTER)
  }

  untilPaged(matches: (page: Page) => boolean): Promise<Page> {
    return until('a page', PATIENCE_MS, () => this.#pages().find(matches))
  }

  /** Waits until the pager has open pages for exactly these rules. */
  async untilOpenPages(rules: readonly string[]): Promise<void> {
    const open = (): Set<string> => {
      const latest = new Map(this.#pages(0).map((page) => [page.fingerprint, page]))
      return new Set(
        [...latest.values()].flatMap(({ status, labels }) => (status === 'firing' ? labels.alertname : [])),
      )
    }
    await this.expect.poll(open, { timeout: PATIENCE_MS }).toEqual(new Set(rules))
  }

  /** Returns those since the last call. */
  takePages(): Page[] {
    const pages = this.#pages()
    this.#pagesTaken += pages.length
    return pages
  }

  /** Exports the oldest incident and opens the file. Returns the check that it still plays. */
  async #openRecording(server: BedConsole): Promise<() => Promise<void>> {
    const incidents = await incidentsOn(server)
    const { id, sinceMs } = present(incidents.at(-1), 'the past has left an incident')
    await server.succeed('incidents', 'export', id, '/tmp/past.qrec')
    await server.succeed('open', '/tmp/past.qrec')
    return async () => {
      const { incidentId } = present((await server.call('recordings.list', {}))[0], 'the recording is still open')
      this.expect.soft(await server.call('incidents.get', { incidentId })).toMatchObject({ sinceMs })
    }
  }

  #pages(from = this.#pagesTaken): Page[] {
    const lines = this.site.bed.host('app').log('pager').split('\n').slice(from, -1)
    return lines.map((line) => JSON.parse(line).alerts[0])
  }

  /** A pending alert counts too, since a rule with a long delay would page after the test. */
  async #expectQuiet(what: string): Promise<void> {
    const endMs = performance.now() + QUIET_MS
    await until('further writes', PATIENCE_MS, () => (this.#writer.writes.at(-1)?.atMs ?? 0) > endMs)
    for (const server of this.site.consoles) {
      const pending = async () => (await notifyingAlerts(server)).filter(({ phase }) => phase === 'pending')
      await this.expect.poll(pending, { message: what }).toEqual([])
      this.expect.soft((await server.call('system.status', {})).notices, what).toEqual([])
      this.expect.soft(server.log().match(/.*"level":"(warn|error)"(?!.*A sign-in).*/g), what).toBeNull()
    }
    this.#expectNoPage(what)
  }

  #expectNoPage(what: string): void {
    const pages = this.takePages().map(
      ({ status, labels, annotations }) => `${status} ${labels.cluster} ${labels.alertname}: ${annotations.summary}`,
    )
    this.expect.soft(pages, what).toEqual([])
  }
}

function saveEvidence({ bed, consoles }: Site, folder: string): void {
  mkdirSync(folder, { recursive: true })
  writeFileSync(path.join(folder, 'logs.txt'), bed.logs(50_000))
  for (const { host, dataDirectory } of consoles) spawnSync('cp', ['-aT', dataDirectory, path.join(folder, host.name)])
}
