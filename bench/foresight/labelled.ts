/** The anomaly detectors on labelled series, scored by the standard profile of the Numenta Anomaly Benchmark. */
import { execFileSync } from 'node:child_process'
import path from 'node:path'

/** `folder` holds the series, their windows, and `score.mjs`, which runs a command on each. */
export function measureLabelled(folder: string): unknown {
  const command = [process.execPath, path.resolve('scripts/quorate.mjs'), 'anomalies', '{}', '--json']
  return JSON.parse(
    execFileSync(process.execPath, [path.join(folder, 'score.mjs'), folder, ...command], { encoding: 'utf8' }),
  )
}
