# Summarizes the output of one unit of Redis's tests: prints a table row, then the unexpected failures. The first input file lists
# the expected failures: a line "# reason", then "unit: test" for each. Used by redis-suite.

FNR == NR && /^#/ { reason = substr($0, 3); next }
FNR == NR { if ($0 != "") reasons[$0] = reason; next }

/^\[ok\]: / {
  passed++
  name = $0
  sub(/^\[ok\]: /, "", name)
  sub(/ \([0-9]+ ms\)$/, "", name)
  if (unit ": " name in reasons) news[++new] = "passes now, so take it off the list: " unit ": " name
}
/^\[ignore\]: / { skipped++ }
/^\[1\/1 done\]: / { done = 1 }
NF { printed = $0 }

/^\[(err|exception)\]: / {
  name = $0
  sub(/^\[[a-z]*\]: /, "", name)
  # An error without a file name happened between tests, and ends the unit.
  early = !sub(/ in tests\/unit\/.*/, "", name)
  failed++
  key = unit ": " name
  if (!early && key in reasons) {
    if (!(reasons[key] in count)) order[++kinds] = reasons[key]
    count[reasons[key]]++
  } else {
    news[++new] = "NEW " key (early ? " (the rest of the unit did not run)" : "")
    named = key
    detail = !early
  }
  next
}
# The failure's detail is in the next line. For an error that line lacks the beginning of the text, and the line after it has all
# of it.
detail && NF {
  if ($0 !~ /^\[/ && (detail == 1 || (last != "" && index($0, last)))) news[new] = "NEW " named ": " substr($0, 1, 200)
  last = $0
  detail = detail == 1 && $0 !~ /^\[/ ? 2 : 0
}

END {
  if (!done && !early) news[++new] = "NEW " unit ": it did not run to its end: " printed
  for (i = 1; i <= kinds; i++) why = why (why == "" ? "" : "; ") count[order[i]] " " order[i]
  printf "| %s | %d | %d | %d | %d | %s |\n", unit, passed, failed, skipped, seconds, why
  for (i = 1; i <= new; i++) print news[i]
}
