// Shows the transactions across groups.

import {card, table} from "./dom.js";
import {whole} from "./text.js";

export function transactionsCard({now, nameOf}) {
  const {open, committed, aborted, oldest} = now.transactions;
  if (open + committed + aborted === 0) return undefined;
  const names = numbers => numbers.replace(/\d+/g, nameOf);
  const note = `${whole(open)} open; ${whole(committed)} committed and ${whole(aborted)} aborted at ${now.node}`;
  return card({id: "transactions", title: "Transactions across groups", note}, open > 0 && table("Open transactions", [
    {title: "Oldest open ones", cell: txn => txn.id},
    {title: "Stage", cell: txn => txn.stage},
    {title: "Groups", cell: txn => names(txn.groups)},
    {title: "Waits for", cell: txn => names(txn.waitsFor)},
    {title: "Age", className: "number", cell: txn => txn.ageSeconds.toFixed(1) + " s"},
  ], oldest));
}
