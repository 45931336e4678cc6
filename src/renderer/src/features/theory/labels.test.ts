import { expect, it } from 'vitest'
import { SCENARIOS } from '#managed/theory'
import { THEORY_QUESTIONS } from './labels'

it('has a question for the card of each scenario', () => {
  expect(Object.keys(THEORY_QUESTIONS).sort()).toEqual(SCENARIOS.map(({ id }) => id).sort())
})
