/**
 * How the growth rate of blocks develops: a local level model (Harvey, 1989) with at most one change point. Every
 * combination of a change point and a signal-to-noise ratio is fitted by a Kalman filter and weighted by its likelihood
 * (Bayesian model averaging: Hoeting and others, 1999), so that doubt about the model widens the forecast.
 */
import type { Random } from '../base'
import { normal } from './statistics'

/** The variance of the rate's random walk over that of a block's noise, and its prior weight. */
const DRIFTS = [
  [0, 1],
  [0.1, 1],
  [1, 3],
  [10, 3],
] as const
/** The variance of a change of rate, in variances of the noise. */
const JUMPS = [30, 1_000, 100_000] as const
const CHANGE_PRIOR = 0.2
/** Positive rates within this factor vary in proportion to their size, and are modelled by their logarithms. */
const LOGARITHMIC_RATIO_MAX = 20

/** Variances are in units of the noise's, which is estimated from `squares`. */
export interface RateModel {
  /** The first block after the change of rate; 0 if there is none. */
  readonly change: number
  readonly isLogarithmic: boolean
  readonly drift: number
  readonly rate: number
  readonly rateVariance: number
  readonly squares: number
  readonly degrees: number
  /** The posterior probability. */
  readonly weight: number
}

/** Returns the model with the logarithm of its weight. */
function filter(
  rates: readonly number[],
  drift: number,
  change: number,
  jump: number,
  prior: number,
): Omit<RateModel, 'isLogarithmic'> {
  let [rate = 0, rateVariance, squares, logVariances] = [rates[0], 1, Number.MIN_VALUE, 0]
  for (const [index, seen] of rates.entries()) {
    if (index === 0) continue
    const predicted = rateVariance + drift + (index === change ? jump * (1 + drift) : 0)
    squares += (seen - rate) ** 2 / (predicted + 1)
    logVariances += Math.log(predicted + 1)
    rateVariance = predicted / (predicted + 1)
    rate += rateVariance * (seen - rate)
  }
  const degrees = rates.length - 1
  const weight = Math.log(prior) - (logVariances + degrees * Math.log(squares)) / 2
  return { change, drift, rate, rateVariance, squares, degrees, weight }
}

/** Needs two rates. */
export function fitRates(measured: readonly number[]): RateModel[] {
  const isLogarithmic = Math.min(...measured) * LOGARITHMIC_RATIO_MAX > Math.max(0, ...measured)
  const rates = isLogarithmic ? measured.map(Math.log) : measured
  const changes = rates.map((_, index) => index).slice(1)
  const changePrior = CHANGE_PRIOR / changes.length / JUMPS.length
  const models = DRIFTS.flatMap(([drift, prior]) => [
    filter(rates, drift, 0, 0, prior * (1 - CHANGE_PRIOR)),
    ...changes.flatMap((change) => JUMPS.map((jump) => filter(rates, drift, change, jump, prior * changePrior))),
  ])
  const best = models.reduce((most, { weight }) => Math.max(most, weight), -Infinity)
  const sum = models.reduce((total, { weight }) => total + Math.exp(weight - best), 0)
  return models.map((model) => ({ ...model, isLogarithmic, weight: Math.exp(model.weight - best) / sum }))
}

/** Draws a model and its parameters. `nextRate` then draws the rates of the following blocks. */
export function drawRates(
  models: readonly RateModel[],
  random: Random,
): { readonly change: number; readonly nextRate: () => number } {
  let left = random.next()
  const model = models.find(({ weight }) => (left -= weight) < 0) ?? models[0]
  if (model === undefined) return { change: 0, nextRate: () => 0 }
  let chiSquared = 0
  for (let index = 0; index < model.degrees; index++) chiSquared += normal(random) ** 2
  const noise = Math.sqrt(model.squares / chiSquared)
  let rate = model.rate + noise * Math.sqrt(model.rateVariance) * normal(random)
  return {
    change: model.change,
    nextRate: () => {
      rate += noise * Math.sqrt(model.drift) * normal(random)
      const drawn = rate + noise * normal(random)
      return model.isLogarithmic ? Math.exp(drawn) : drawn
    },
  }
}
