/** A real Prometheus on loopback, with a past and behind a password. */
import { execFileSync } from 'node:child_process'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { installed, PATIENCE_MS, Servers } from './servers'

export const prometheusInstalled = (): boolean => installed('prometheus', 'prometheus', 'promtool')

export const LOGIN = { user: 'reader', password: 'open sesame' }
/** bcrypt of the password, at its lowest cost. */
const HASH = '$2b$04$OLuv93zyT.X5v10.4JRH4eIZvyc.I/AURrWVHl2tiMFQ4KYEA1q0C'

/** What `promtool check metrics` has to say. Throws if it objects. */
export const lint = (text: string): string =>
  execFileSync('sh', ['-c', 'promtool check metrics 2>&1'], { input: text, encoding: 'utf8' })

/**
 * `jobs` is the part scrape_configs of its configuration. `past` are lines of OpenMetrics with their times, by series
 * and oldest first.
 */
export async function startPrometheus(jobs: string, past: readonly string[] = []) {
  const servers = new Servers('prometheus')
  const [port = 0] = await freePorts(1)
  const url = `http://127.0.0.1:${port}/prom`
  const data = servers.folder('data')
  if (past.length > 0)
    await servers.run([
      'promtool',
      'tsdb',
      'create-blocks-from',
      'openmetrics',
      servers.file('past.txt', `${past.join('\n')}\n# EOF\n`),
      data,
    ])
  servers.start('prometheus', [
    'prometheus',
    `--web.listen-address=127.0.0.1:${port}`,
    `--web.external-url=${url}`,
    `--storage.tsdb.path=${data}`,
    `--config.file=${servers.file('prometheus.yml', `global:\n  scrape_interval: 1s\n${jobs}`)}`,
    `--web.config.file=${servers.file('web.yml', `basic_auth_users:\n  ${LOGIN.user}: '${HASH}'\n`)}`,
  ])
  const get = (path: string): Promise<Response> =>
    fetch(url + path, { headers: { authorization: `Basic ${btoa(`${LOGIN.user}:${LOGIN.password}`)}` } })
  await until('Prometheus to be ready', PATIENCE_MS, () =>
    get('/-/ready').then(
      ({ ok }) => ok,
      () => false,
    ),
  )
  return {
    url,
    close: () => servers.close(),
    /** The values of an expression now. Rejects if Prometheus cannot read it. */
    query: async (expression: string): Promise<number[]> => {
      const answer = (await (await get(`/api/v1/query?query=${encodeURIComponent(expression)}`)).json()) as {
        error?: string
        data?: { result: { value: [number, string] }[] }
      }
      if (answer.data === undefined) throw new Error(`${expression}: ${answer.error ?? ''}`)
      return answer.data.result.map(({ value }) => Number(value[1]))
    },
  }
}
