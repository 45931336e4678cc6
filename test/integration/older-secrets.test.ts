import { expect, test } from 'vitest'
import { toJson } from '#core/base'
import { startConsole, value } from './support/console'
import { unpackDataDirectory } from './support/data-directories'

test('the password that 6c0e9b00 saved with an incident shows neither in its evidence nor in its report', async () => {
  const behindMs = Date.now() - Date.parse('2026-12-31T08:20Z')
  const { client } = await startConsole(unpackDataDirectory('6c0e9b00'), { nowMs: () => Date.now() - behindMs })
  const incidentId = 'postgres-8ce0ce48ed79-mybaly0d-3'
  const evidence = toJson(value(await client.call('incidents.evidence', { incidentId })))
  const { html } = value(await client.call('incidents.report', { incidentId, language: 'en' }))
  expect(evidence).toContain('The failed archive command was: curl')
  expect((evidence + html).match(/.{0,80}planted-sesame/g)).toBeNull()
})
