/**
 * Forecasts, anomaly detectors and adaptive timeouts against their targets.
 * Arguments: a folder of labelled series, without which that row is skipped. Options: --only ROW,ROW
 */
import { parseArgs } from 'node:util'
import { measureClusters } from './foresight/clusters'
import { measureDisks } from './foresight/disks'
import { measureEtcdQuota } from './foresight/etcd-quota'
import { measureFaults } from './foresight/faults'
import { measureLabelled } from './foresight/labelled'
import { measureLinks } from './foresight/links'

const { values, positionals } = parseArgs({ options: { only: { type: 'string' } }, allowPositionals: true })
const [folder] = positionals

const ROWS: Readonly<Record<string, () => unknown>> = {
  labelled: () => (folder === undefined ? 'skipped: no folder of labelled series was given' : measureLabelled(folder)),
  disks: measureDisks,
  links: measureLinks,
  etcd: measureEtcdQuota,
  faults: () => measureFaults(1, 200),
  clusters: measureClusters,
}

const results: Record<string, unknown> = {}
for (const name of values.only?.split(',') ?? Object.keys(ROWS)) {
  const measure = ROWS[name]
  if (measure === undefined) throw new Error(`There is no row "${name}". Rows: ${Object.keys(ROWS).join(', ')}.`)
  process.stderr.write(`${name}\n`)
  results[name] = await measure()
}
console.log(JSON.stringify(results, null, 2))
