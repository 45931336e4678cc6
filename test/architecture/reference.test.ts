/** The docs agree with the real program. `npm run docs` rewrites the generated pages. */
import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { configJsonSchema } from '#main/config/json-schema'
import { openApiFile, withRoutes } from '../docs/api-pages'
import { documentedGrants, ENGINES_WITH_GRANTS, withGrants } from '../docs/grants-pages'
import { withSchemas } from '../docs/json-page'
import { commandsOf } from '../docs/markdown'
import { withParts } from '../docs/nightly-page'
import { inertProgram } from '../docs/program'
import { alertRulesPage, causeKindsPage, commandsPage, metricsPage } from '../docs/reference-pages'
import { withKinds, withSharing } from '../docs/resource-pages'
import { files, read } from './project'

it.each([
  ['commands', async () => commandsPage(await inertProgram())],
  ['alert-rules', alertRulesPage],
  ['cause-kinds', causeKindsPage],
  ['metrics', metricsPage],
  ['api', () => withRoutes(read('docs/reference/api.md'))],
  ['json', () => withSchemas(read('docs/reference/json.md'))],
  ['resources', () => withKinds(read('docs/reference/resources.md'))],
  ['high-availability', () => withSharing(read('docs/reference/high-availability.md'))],
])('docs/reference/%s.md is up to date (run `npm run docs`)', async (name, generate) => {
  await expect(await generate()).toMatchFileSnapshot(`../../docs/reference/${name}.md`)
})

it.each(ENGINES_WITH_GRANTS)('the grants of $id are up to date (run `npm run docs`)', async (engine) => {
  const page = `docs/reference/engines/${engine.id}.md`
  await expect(withGrants(read(page), await documentedGrants(engine))).toMatchFileSnapshot(`../../${page}`)
})

it('the guide quotes only grants that a driver has', async () => {
  const grants = (await Promise.all(ENGINES_WITH_GRANTS.map(documentedGrants))).flat()
  const quoted = read('docs/guide/privileges.md').match(/^(ACL |CREATE |GRANT |db\.|etcdctl ).*/gm)
  expect(quoted?.filter((line) => !grants.some(({ statements }) => statements.includes(line)))).toEqual([])
})

it('docs/internals/testing.md is up to date (run `npm run docs`)', async () => {
  await expect(withParts(read('docs/internals/testing.md'))).toMatchFileSnapshot('../../docs/internals/testing.md')
})

it('resources/quorate.schema.json is up to date (run `npm run docs`)', async () => {
  await expect(configJsonSchema()).toMatchFileSnapshot('../../resources/quorate.schema.json')
})

it('docs/reference/openapi.json is up to date (run `npm run docs`)', async () => {
  await expect(openApiFile()).toMatchFileSnapshot('../../docs/reference/openapi.json')
})

/** Returns the error, or null if the program accepts the command. The shell splits it into arguments. */
async function parseError(command: string): Promise<string | null> {
  // The shell would run the rest of a pipeline or list, and write to the file of a redirection.
  const [first] = command.split(/ (?:\||\|\||&&|>) /)
  const [, ...argv] = execFileSync('sh', ['-c', `printf '%s\\n' ${first}`], { encoding: 'utf8' })
    .trim()
    .split('\n')
  const program = await inertProgram(argv[0])
  return program.parseAsync(argv, { from: 'user' }).then(
    () => null,
    (error: Error & { exitCode?: number }) => (error.exitCode === 0 ? null : error.message),
  )
}

describe('the program', () => {
  const pages = files.map(({ name }) => name).filter((name) => name.endsWith('.md') && commandsOf(name).length > 0)

  it.each(pages)('parses the commands of %s', async (page) => {
    for (const command of commandsOf(page)) expect(await parseError(command), command).toBeNull()
  })

  it.each(['quorate status --jsn', 'quorate cluster atach a', 'quorate completion'])('rejects %s', async (command) => {
    expect(await parseError(command)).not.toBeNull()
  })
})
