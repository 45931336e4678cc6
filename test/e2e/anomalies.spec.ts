/** The links of one member slow down: that is listed, and first in the incident of its later failure. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import { accessibilityOf, leaderOf, openIncident, startLocalCluster } from './support/story'

test('an incident shows what changed first @variant', async ({ quorate }) => {
  const { page, dataDirectory } = quorate
  await startLocalCluster(page)
  const leader = await leaderOf(page)
  const [member = '', other = ''] = ['n1', 'n2', 'n3'].filter((id) => id !== leader)
  for (const peer of [leader, other])
    await command(quorate, 'cluster', 'fault', 'slow', member, peer, '--latency', '40ms')
  await expect.poll(() => command(quorate, 'anomalies', '--json'), { timeout: 60_000 }).toContain('link-rtt-ms')
  // What begins with a failure does not precede it.
  const dueAtMs = Date.now() + 4_000
  await expect.poll(Date.now, { timeout: 60_000 }).toBeGreaterThan(dueAtMs)
  await command(quorate, 'cluster', 'fault', 'kill', member)

  const text = new RegExp(`Link latency of ${member}: Rose to [\\d.]+ ms, while its peers`)
  const card = await openIncident(page, member)
  await expect(card.getByRole('region', { name: 'What changed first' })).toContainText(text, { timeout: 60_000 })
  await expect(card.getByRole('region', { name: 'What to do' }).getByRole('button')).toHaveText('Open the Lab')
  await page.screenshot({ path: screenshotPath('anomalies-incident') })
  expect((await accessibilityOf(page)).violations).toEqual([])

  const [id, file] = [(await card.getAttribute('data-incident')) ?? '', path.join(dataDirectory, 'report.html')]
  const [findings, shown] = await Promise.all([
    command(quorate, 'anomalies', '--json'),
    command(quorate, 'incidents', 'show', id),
    command(quorate, 'incidents', 'show', id, '--html', file, '--lang', 'zh-CN'),
  ])
  expect((JSON.parse(findings) as { findings: object[] }).findings).toContainEqual(
    expect.objectContaining({ kind: 'unlike-siblings', nodeId: member, metric: 'link-rtt-ms' }),
  )
  expect(shown).toMatch(text)
  expect(readFileSync(file, 'utf8')).toContain(`${member} 的链路延迟：升至`)
})
