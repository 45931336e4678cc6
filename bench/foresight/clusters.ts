/** The console's CPU time for 100 clusters, with and without the anomaly detectors and the rule `runs-out`. */
import { judged } from '../fleet/stage'
import { startClusters } from '../observe/clusters'

const CLUSTERS = 100
/** A minute. */
const ROUNDS = 12

export const measureClusters = (): unknown =>
  judged(async () => {
    const { window, real, played } = await startClusters(CLUSTERS, false)
    await window.attach([...real, ...played])
    const measure = async (isOn: boolean, rounds: number) => {
      await window.setForesight(isOn)
      return window.measure(rounds)
    }
    // One process, with half of the baseline on each side, so that a drift of the machine cancels out.
    const before = await measure(false, ROUNDS / 2)
    const on = await measure(true, ROUNDS)
    const after = await measure(false, ROUNDS / 2)
    const without = (before.coreShare + after.coreShare) / 2
    return [
      { what: 'clusters that are well', value: on.clustersWell, atLeast: CLUSTERS },
      {
        what: 'more processor time with detectors and forecasts, %',
        value: 100 * (on.coreShare / without - 1),
        atMost: 10,
        from: { before: 100 * before.coreShare, with: 100 * on.coreShare, after: 100 * after.coreShare },
      },
    ]
  })
