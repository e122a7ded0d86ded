// SPDX-License-Identifier: MIT
// The pages with a graph, and what the home page needs only in an outage. They share most of their code, and one file compresses better than several.
export { Alert } from './alert/alert.jsx';
export { SharedPage } from './history/share.jsx';
export { foldCauses } from './home/causes.jsx';
export { Monitor } from './monitor/monitor.jsx';
