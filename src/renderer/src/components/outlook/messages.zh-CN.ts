export default {
  outlook: {
    interval: '80% 预测区间',
    pastNote: '这是所选时刻的预测，图表同时显示之后的实际情况。',
    recorded: '记录值',
    limit: '上限',
    median: '预测',
    earliest: '最早',
    latest: '最晚',
  },
}
