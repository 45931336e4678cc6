export default {
  'anomaly.spike.above': '升至 {value}，此前一直在 {low} 到 {high} 之间。',
  'anomaly.spike.below': '降至 {value}，此前一直在 {low} 到 {high} 之间。',
  'anomaly.level-shift': '最近 {samples} 个样本的中位数变为 {value}，此前一直在 {low} 到 {high} 之间。',
  'anomaly.broken-rhythm': '当前为 {value}，而此前每天的这个时段在 {low} 到 {high} 之间。',
}
