/** Writes small logs in the engines' formats, and diagnoses them. */
import type { LogFilesReport } from '#contract/log-files'
import { Digester } from '#core/log-files'
import { diagnoseLogFiles } from '../log-files'

export type Log = readonly (readonly [second: number, text: string])[]

export const at = (second: number): number => Date.UTC(2026, 4, 2, 8) + second * 1_000
export const isoAt = (second: number): string => new Date(at(second)).toISOString()
export const wallAt = (second: number): string => isoAt(second).slice(0, 23).replace('T', ' ')
const written = (format: (second: number, text: string) => string) => (log: Log) =>
  log.map(([second, text]) => format(second, text))
export const postgres = written(
  (second, text) => `${wallAt(second)} UTC [40] ${text.replace(/^(?![A-Z]+:)/, 'LOG:  ')}`,
)
export const patroni = written(
  (second, text) => `${wallAt(second).replace('.', ',')} ${text.replace(/^(?![A-Z]+:)/, 'INFO: ')}`,
)
export const percona = written(
  (second, text) => `${isoAt(second)} 0 ${text.replace(/^(?!\[)/, '[Note] [MY-000000] [Galera] ')}`,
)
export const sentinel = written((second, text) => `1:X 02 May 2026 ${wallAt(second).slice(11)} # ${text}`)
export const redis = written((second, text) => `1:S 02 May 2026 ${wallAt(second).slice(11)} ${text}`)
export const etcd = written((second, text) => {
  const [level, msg] = text.split('|')
  return JSON.stringify({ level, ts: isoAt(second), caller: 'etcdserver/server.go:1', msg })
})

export async function reportOf(files: Readonly<Record<string, readonly string[]>>): Promise<LogFilesReport> {
  const digester = new Digester()
  for (const [name, lines] of Object.entries(files)) {
    digester.beginFile(name, name)
    digester.write(lines.join('\n'))
  }
  const report = await diagnoseLogFiles({ digests: digester.finish(), timeZone: 'UTC' }, at(1e7))
  if (!report.ok) throw new Error('The files were refused.')
  return report.value
}
