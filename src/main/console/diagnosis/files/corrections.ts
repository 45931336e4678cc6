/** Applies what the user says about the members and zones of files. Pure. */
import type { LogCorrection } from '#contract/log-files'
import { fail, listed, ok, oneLine, t, type Result } from '#core/base'
import { seriesOf } from '#core/log-files'
import type { ChosenLog, CorrectedLog } from './choice'
import { pathsOf } from './listing'

/** Matches without backtracking, whatever the number of stars. */
function matchesName(name: string, pattern: string): boolean {
  const [first = '', ...parts] = pattern.split('*')
  const last = parts.pop()
  if (last === undefined) return name === first
  const end = parts.reduce((from, part) => {
    const at = name.indexOf(part, from)
    return at < 0 ? Infinity : at + part.length
  }, first.length)
  return name.startsWith(first) && name.endsWith(last) && end <= name.length - last.length
}

const segmentsOf = (path: string): string[] => path.split(/[\\/]/).filter((each) => each !== '' && each !== '.')

function matchesPath(path: string, target: string): boolean {
  const [names, patterns] = [segmentsOf(path), segmentsOf(target)]
  const matchesAt = (at: number): boolean =>
    patterns.every((each, index) => at + index < names.length && matchesName(names[at + index] ?? '', each))
  return patterns.length > 0 && names.some((_name, at) => matchesAt(at))
}

/** A correction that concerns no log is a mistake. */
export function corrected(
  logs: readonly ChosenLog[],
  corrections: readonly LogCorrection[],
): Result<CorrectedLog[], 'invalid-input'> {
  const unused = new Set(corrections)
  function concerning(log: ChosenLog, names: readonly string[]): LogCorrection[] {
    const paths = pathsOf(log)
    const found = corrections.filter(({ target, of }) =>
      of === undefined
        ? names.includes(target) || paths.some((path) => matchesPath(path, target))
        : of === log.name && paths.some((path) => seriesOf(path) === target),
    )
    for (const each of found) unused.delete(each)
    return found
  }
  const used = logs.filter(({ use }) => use === 'own' || use === 'store')
  const result = used.map((log) => {
    const name = oneLine(concerning(log, [log.name]).findLast(({ member }) => member)?.member ?? log.name)
    const timeZone = concerning(log, [log.name, name]).findLast((each) => each.timeZone)?.timeZone
    return { ...log, name, detectedName: log.name, timeZone }
  })
  const [wrong] = unused
  if (wrong === undefined) return ok(result)
  const members = listed([...new Set(used.map(({ name }) => name))])
  return fail('invalid-input', t`No member or log file matches ${wrong.target}.`, t`The members are ${members}.`)
}
