/** The app can reach the members only from a host of the bed, so `window.story.ts` runs there. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { desktopEnvironment, prepareBuild, prepareDesktop } from '#scripts/setup/steps.mjs'
import { PASSWORD } from '../../bed'
import { canBoot, debianPatroni, DebianSite } from '../../bed/systemd'
import { until } from '../../integration/support/until'
import { LONG, writeSshConfig } from './support'

test.skipIf(!canBoot())('Patroni is set up in the window from one host’s name, and repaired', LONG, async () => {
  const electron = await prepareDesktop('tests')
  await prepareBuild()
  await using debian = await DebianSite.install(debianPatroni)
  const { bed, db } = debian.site
  const cue = path.join(bed.directory, 'set-up')
  writeSshConfig(bed, 'ops')
  const variables = Object.entries({
    ...desktopEnvironment(electron),
    QUORATE_E2E_OUTPUT: inRoot('test-results/setup'),
    STORY_CUE: cue,
    STORY_PASSWORD: PASSWORD,
  }).map((variable) => variable.join('='))
  const playwright = [
    process.execPath,
    inRoot('node_modules/@playwright/test/cli.js'),
    'test',
    '-c',
    import.meta.dirname,
  ]
  let hasEnded = false
  const story = bed
    .host('console')
    .exec(['env', ...variables, 'xvfb-run', '--server-args=-screen 0 1600x1400x24', ...playwright])
    .finally(() => (hasEnded = true))

  await until('the end of the setup', LONG.timeout, () => hasEnded || existsSync(cue))
  await debian.machine('n1').override('patroni.service', 'Restart=no')
  await debian.machine('n1').run('systemctl kill --signal KILL patroni')
  const { code, stdout, stderr } = await story
  expect(code, stdout + stderr).toBe(0)
  await db.until('n1', 'select status from pg_stat_wal_receiver', /streaming/)
})
