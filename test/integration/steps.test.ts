/** Follows the real next steps through every fault of the model in `test/steps`. */
import { execFile } from 'node:child_process'
import { readFile, writeFile } from 'node:fs/promises'
import path from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, test } from 'vitest'
import { ENGINES } from '../steps/world'
import { bundle } from '../tapes/bundle'
import { plant } from '../tapes/planted'
import { variants } from '../variants'

const OUT = path.resolve('out/steps')
const PROGRAM = path.join(OUT, 'model.mjs')

async function explore(program: string, ...argv: string[]) {
  const { stdout } = await promisify(execFile)(process.execPath, [program, ...argv])
  return JSON.parse(stdout)
}

beforeAll(async () => void (await bundle(path.resolve('test/steps/main.ts'), PROGRAM)))

test.concurrent.for(variants(...Object.keys(ENGINES)))(
  'the steps for %s keep all five properties',
  async (engine, { expect }) => {
    const { worlds, violations } = await explore(PROGRAM, engine)
    expect(violations).toEqual([])
    expect(worlds).toBeGreaterThan(800)
  },
)

const BUGS = [
  {
    property: 'loss',
    bug: 'a member that was not read holds nothing',
    file: 'leadership/return-risk.ts',
    from: 'shortfall !== "none")',
    to: 'shortfall !== "none" && shortfall !== "unknown")',
  },
  {
    property: 'end',
    bug: 'there is no way out',
    file: 'judge/verdicts.ts',
    from: '!offers(record, "declare-lost")',
    to: 'true',
  },
  {
    property: 'gate',
    bug: 'a start is advised against the verdict',
    file: 'judge/verdicts.ts',
    from: 'if (wouldLoseWrites(member))',
    to: 'if (false)',
  },
  {
    property: 'evidence',
    bug: 'a failed reading counts as empty files',
    file: 'leadership/holdings.ts',
    from: 'if (other.isEmpty',
    to: '$& || other.files.failure',
  },
  {
    property: 'best-path',
    bug: 'files are not compared',
    file: 'leadership/holdings.ts',
    from: /const compared = .*/,
    to: 'const compared = "unknown";',
  },
]

test.concurrent.for(BUGS)('the property $property fails if $bug', async ({ property, ...edit }, { expect }) => {
  const program = path.join(OUT, `${property}.mjs`)
  await writeFile(program, plant(await readFile(PROGRAM, 'utf8'), edit))
  const { violations } = await explore(program, 'redis', `--first=${property}`)
  expect(violations.map((each) => each.property)).toContain(property)
})
