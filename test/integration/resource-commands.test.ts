/** The commands that every kind of resource has, without a running console. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { RESOURCES } from '#console/resources'
import { run } from './support/quorate'

const folder = mkdtempSync(path.join(tmpdir(), 'quorate-resources-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const quorate = (line) => run(...line.split(' '), '--data', path.join(folder, 'data'))
const shown = async () => JSON.parse((await quorate('token show deploy --json')).stdout).resource

it('lists every kind, and creates no data directory for that', async () => {
  const data = path.join(folder, 'missing')
  for (const { plural } of RESOURCES)
    expect(await run('resource', 'list', plural, '--data', data)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('No data'),
    })
  expect(existsSync(data)).toBe(false)
})

it('edits what `show` printed, unless it has changed meanwhile', async () => {
  expect((await quorate('resource add token deploy role=viewer expires=2d')).stdout).toMatch(/^qrt_\S+\n$/)
  const [{ id }, file] = [await shown(), path.join(folder, 'token.yaml')]
  const { stdout } = await quorate('token show deploy')
  writeFileSync(file, stdout.replace('viewer', 'operator').replace(/expires.*/, ''))
  expect(await quorate(`token set deploy --file ${file}`)).toMatchObject({ code: 0 })
  expect((await shown()).spec).toEqual({ name: 'deploy', role: 'operator' })

  await quorate('token disable deploy')
  expect((await quorate(`token set deploy --file ${file} --json`)).stdout).toContain('"stale"')
  expect(await shown()).toMatchObject({ id, enabled: false })
  expect((await quorate('token set deploy rol=admin')).stderr).toContain('Did you mean role?')
  await quorate('token remove deploy')
  expect((await quorate('resource list tokens')).stdout).toBe('There are no tokens.\n')
})
