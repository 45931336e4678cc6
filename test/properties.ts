/**
 * Properties draw the same cases in every run, so that a failure is one of the change at hand. `npm run nightly --
 * properties` draws new ones.
 */
import * as fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })
