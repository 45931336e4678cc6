import { expect, it } from 'vitest'
import { SCENARIOS } from '#managed/theory'
import en from './messages.en'

it('has a question for the card of each scenario', () => {
  expect(Object.keys(en.theory.questions).sort()).toEqual(SCENARIOS.map(({ id }) => id).sort())
})
