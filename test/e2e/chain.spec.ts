/** A chain of real processes, as its pages tell it. */
import { expect, test } from './support'
import { command } from './support/command'
import { accessibilityOf, goTo, leaderOf, openCluster, sentence } from './support/story'

const WHOLE =
  /^(Writes go on|Idle)\. n\d is the head and n\d is the tail .*Can lose 1 more: 2 of 3 must agree on the membership\./
const PATIENT = { timeout: 60_000 }

test('a chain loses its head, and goes on in a new configuration', { tag: '@variant' }, async ({ quorate }) => {
  test.setTimeout(240_000)
  const { page } = quorate
  page.setDefaultTimeout(PATIENT.timeout)
  await command(quorate, 'cluster', 'up', 'prices', '--protocol', 'chain', '--nodes', '3')
  await openCluster(page, 'prices')
  await goTo(page, 'Replication')
  const chain = page.getByRole('region', { name: 'The chain' })
  await expect(chain).toContainText(/Head.*behind.*Middle.*behind.*Tail/, PATIENT)
  await expect(sentence(page)).toHaveText(WHOLE, PATIENT)

  let head = ''
  await expect.poll(async () => (head = await leaderOf(page)), PATIENT).not.toBe('')
  await command(quorate, 'cluster', 'fault', 'kill', head)
  await expect(sentence(page)).toHaveText(
    new RegExp(`^(Writes go on|Idle)\\. .*${head} is down.*Losing one more stops writes: 2 of 3`),
    PATIENT,
  )
  await expect(chain.getByRole('list', { name: 'Outside the configuration' })).toContainText(`${head} Down`, PATIENT)
  await expect(
    page.getByRole('region', { name: 'Membership' }).getByRole('button', { name: 'excluded' }).first(),
  ).toBeVisible(PATIENT)
  expect((await accessibilityOf(page)).violations).toEqual([])

  await goTo(page, 'Consensus')
  await expect(page.getByRole('region', { name: 'Disagreement matrix' })).toContainText(/Head\s*Configuration/, PATIENT)

  await goTo(page, 'Incidents')
  await expect(page.getByRole('listitem').filter({ hasText: `${head} was killed` })).toHaveCount(1, PATIENT)
  expect(quorate.complaints).toEqual([])
})
