/** A folder of examples/ on a Docker host, with Quorate beside it. What the user sees goes to test-results/examples. */
import { appendFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { expect, onTestFinished } from 'vitest'
import type { VerbId } from '#contract/plans'
import { present, toJson } from '#core/base'
import { inRoot, root } from '#scripts/setup/places.mjs'
import { BedConsole } from '#test/bed/console'
import { DockerBed } from '#test/bed/docker'
import { built } from '#test/integration/support/built'
import { until } from '#test/integration/support/until'
import { buildStandIns } from './stand-ins'

const PATIENCE_MS = 60_000
const POLL_MS = 1_000
const FOLDER = inRoot('test-results/examples')

export const LONG = { timeout: 600_000 }
export const three = (prefix: string): string[] => [1, 2, 3].map((number) => `${prefix}${number}`)

export class Example {
  readonly #name: string
  readonly #quorate: BedConsole

  /** Makes the images and starts the console. Both end with the test. */
  static async prepare(name: string): Promise<Example> {
    mkdirSync(FOLDER, { recursive: true })
    writeFileSync(`${FOLDER}/${name}.log`, '')
    const docker = await DockerBed.start('linux')
    onTestFinished(() => docker.close())
    const files = globSync(inRoot('examples', name, '{compose.yaml,Dockerfile}'))
    await buildStandIns(docker, files.map((file) => readFileSync(file, 'utf8')).join(''))
    const example = new Example(name, new BedConsole(docker.bed, 'docker', {}))
    await example.#quorate.start()
    onTestFinished(async () => void (await example.compose('logs --tail 10')))
    return example
  }

  private constructor(name: string, quorate: BedConsole) {
    this.#name = name
    this.#quorate = quorate
  }

  /** Runs a line in the checkout, and returns its output. Rejects unless it exits as `# exits N` says, or with 0. */
  async type(line: string): Promise<string> {
    const { host, dataDirectory } = this.#quorate
    const script = `cd ${root}
      quorate() { ${process.execPath} ${built.cliEntry} "$@" --data ${dataDirectory}; }
      ${line.replace(/^docker compose/, 'docker-compose')}`
    const { code, stdout, stderr } = await host.exec(['sh', '-c', script])
    appendFileSync(`${FOLDER}/${this.#name}.log`, `$ ${line}\n${stdout}${stderr}(exit code ${code})\n\n`)
    if (code !== Number(/# exits (\d+)/.exec(line)?.[1] ?? 0))
      throw new Error(`${line} ended with ${code}:\n${stdout}${stderr}`)
    return stdout
  }

  compose(words: string): Promise<string> {
    return this.type(`docker compose -f examples/${this.#name}/compose.yaml ${words}`)
  }

  /** Waits for a write that was acknowledged after this call. */
  async untilWriting(): Promise<void> {
    const logs = `docker logs --since ${Date.now() / 1000} ${this.#name}-demo-writer-1 2>&1`
    await this.#until('a write', async () => {
      const output = await this.#quorate.host.run(logs)
      return [/^wrote [\da-f]+$/m.test(output), output]
    })
  }

  /** Every cluster can lose a member, and exactly these services have responded since this call. */
  async untilHealthy(services: readonly string[]): Promise<void> {
    const sinceMs = Date.now()
    await this.#until('healthy clusters', async () => {
      const views = await this.#views()
      const states = views.map(({ derivation }) => derivation.state)
      const members = views.flatMap(({ moment }) => moment.observations)
      const isWell =
        members.length === services.length &&
        members.every(({ reachability, atMs }) => reachability === 'ok' && atMs > sinceMs) &&
        states.every((state) => state === 'quorate')
      return [isWell, [states, members.map(({ name, reachability }) => `${name} ${reachability}`)]]
    })
    const endpoints = (await this.#views()).flatMap(({ moment }) => moment.expected.map(({ endpoint }) => endpoint))
    expect(endpoints.map((each) => each.replace(/:\d+$/, '')).sort()).toEqual(services.toSorted())
  }

  /** The service that leads the only cluster. */
  async leader(): Promise<string> {
    const [view] = await this.#views()
    const leader = view?.moment.observations.find(({ groups }) => groups.some(({ role }) => role === 'leader'))
    return present(leader, 'a member leads').name.replace(/:\d+$/, '')
  }

  async expectPortsOnLoopback(): Promise<void> {
    const published = (await this.type(`docker ps --format '{{.Ports}}'`)).match(/\S+(?=:\d+->)/g)
    expect(published).toEqual(['127.0.0.1', '127.0.0.1', '127.0.0.1'])
  }

  /** Waits until there is one incident: a failover after the kill of `service`, with the advice to run `verb`. */
  async untilFailoverFrom(service: string, verb: VerbId): Promise<void> {
    await this.#until(`the incident of ${service}`, async () => {
      const all = await this.#quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 10 })
      const seen = all.map(({ judgement: { title, cause, nextStep } }) => ({
        from: /from (\w+)\S* to/.exec(toJson(title))?.[1],
        cause: cause?.kind,
        verb: nextStep?.action.kind === 'operation' && nextStep.action.verb,
      }))
      return [
        isDeepStrictEqual(seen, [{ from: service, cause: 'killed', verb }]),
        all.map(({ judgement }) => [judgement.title, seen]),
      ]
    })
  }

  /** Runs a line that prints a plan, and applies the plan. */
  async planAndApply(line: string): Promise<void> {
    const [, id] = /quorate apply (\w+)/.exec(await this.type(line)) ?? []
    await this.type(`quorate apply ${id} --yes`)
  }

  async #views() {
    const clusters = await this.#quorate.call('clusters.list', {})
    return Promise.all(clusters.map(({ id }) => this.#quorate.call('clusters.view', { clusterId: id })))
  }

  /** `look` returns the awaited value or false, and what it has seen. */
  #until<Value>(what: string, look: () => Promise<[Value | false, unknown]>): Promise<Value> {
    let last = ''
    const check = async (): Promise<Value | false> => {
      const [value, seen] = await look()
      last = toJson(seen)
      return value || delay(POLL_MS, false as const)
    }
    return until(what, PATIENCE_MS, check, () => last)
  }
}
