package dev.huck.common;

/** An in-process client that can read keys without protecting them from eviction, as after {@code CLIENT NO-TOUCH}. */
public interface NoTouchAware {
    /**
     * Sets whether the following reads leave the time and the frequency of a key's use unchanged.
     *
     * @param isOn true to leave them unchanged
     */
    void setNoTouch(boolean isOn);
}
