import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { readShellEnvironment } from './shell-environment'

function withProfile(profile: string, timeoutMs = 60_000): Promise<Record<string, string>> {
  const HOME = mkdtempSync(path.join(tmpdir(), 'quorate-profile-'))
  onTestFinished(() => rmSync(HOME, { recursive: true, force: true }))
  writeFileSync(path.join(HOME, '.profile'), profile)
  return readShellEnvironment('/bin/sh', { HOME, PATH: '/usr/bin:/bin:/own', SSH_AUTH_SOCK: '/old' }, timeoutMs)
}

describe.skipIf(process.platform === 'win32')('the login shell', () => {
  it('gives its variables, whatever the profile prints', async () => {
    const variables = await withProfile('printf A=1; export PATH=/sdk:/bin SSH_AUTH_SOCK=/new B="x=\ny" NODE_OPTIONS=z')
    expect(variables).toMatchObject({ PATH: '/sdk:/bin:/usr/bin:/own', SSH_AUTH_SOCK: '/new', B: 'x=\ny' })
    expect(['A', 'NODE_OPTIONS', 'PWD'].filter((name) => name in variables)).toEqual([])
  })

  it('is given up if it hangs, exits or is missing', async () => {
    await expect(withProfile('exec sleep 600', 200)).rejects.toThrow('did not finish')
    await expect(withProfile('exit 1')).rejects.toThrow('printed no variables')
    await expect(readShellEnvironment('/no/shell')).rejects.toThrow('ENOENT')
  })
})
