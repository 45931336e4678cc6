import * as v from 'valibot'
import { expect, it } from 'vitest'
import { serveHttp } from '#test/integration/support/mock-servers'
import { SETTINGS_DEFAULTS, settingsSchema } from '#contract/system'
import { createNotices } from './notices'
import { UpdateChecker } from './updates'

const url = 'https://example.org/releases'

async function told(answer: object, running = '1.9.0', settings?: { updatesUrl: string }) {
  const server = await serveHttp((_request, response) => response.end(JSON.stringify(answer)))
  const notices = createNotices(
    () => 0,
    () => undefined,
  )
  const updates = new UpdateChecker(running, notices)
  await updates.applySettings(settings ?? { updatesUrl: server.url.href })
  expect(server.requests).toHaveLength(settings ? 0 : 1)
  const sentences = notices.list().map(({ sentence }) => sentence)
  await updates.applySettings(SETTINGS_DEFAULTS)
  expect(notices.list()).toEqual([])
  return sentences
}

it('nobody is asked by default, nor with the settings of an earlier version', async () => {
  for (const settings of [SETTINGS_DEFAULTS, v.parse(settingsSchema, { ...SETTINGS_DEFAULTS, updatesUrl: undefined })])
    expect(await told({ version: '2.0.0', url }, '1.0.0', settings)).toEqual([])
})

it('only a newer version is told, with its link', async () => {
  expect(await told({ version: '1.10.0', url })).toEqual([
    { key: 'notice.update', parameters: { version: '1.10.0', running: '1.9.0', link: url } },
  ])
  expect(await told({ version: '1.9.0', url }, '1.9.0-rc.1')).toHaveLength(1)
  for (const version of ['1.9.0', '1.8.99', '0.20.0']) expect(await told({ version, url })).toEqual([])
})

it('an answer that cannot be true gives no link', async () => {
  for (const odd of [
    { url: 'javascript:alert(1)' },
    { url: 'http://example.org' },
    { url: 'https://example.org@evil.example' },
    { version: '<b>' },
    { filler: 'x'.repeat(70_000) },
  ]) {
    expect(await told({ version: '2.0.0', url, ...odd })).toEqual([
      {
        key: 'notice.update-unknown',
        parameters: { address: expect.stringMatching(/^http:\/\/localhost:\d+\/$/) as unknown },
      },
    ])
  }
})
